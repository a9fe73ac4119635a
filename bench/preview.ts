import { StandInHosts } from "../test/support/engine/standInHosts";
import { type Cost, columnsOf, cpuOf, measured, timeOf } from "./engine";
import {
    besideBare,
    type Counts,
    countsFor,
    type LoopbackStack,
    type Runner,
    stateSize,
    up,
    writeStateOnce,
} from "./loopback";
import type { BenchOptions, Say, Section } from "./section";
import { bytes, median } from "./statistics";

/** Number of workers from which one round is enough. */
const large = 1000;

const runnerFor = (workers: number): Runner => (workers < large ? "command" : "plugin");
const titleOf = (workers: number): string => (workers < large ? `${workers}` : `${workers}, plugin`);

/** Number of workers that are created. Others are copied in the state, which makes no difference to the engine. */
const made = 20;

interface Measured {
    workers: number;
    counts: Counts;
    fresh: Pair;
    unchanged: Pair;
    stateSize: number;
}

/** Runs of both sides. */
interface Pair {
    own: Cost[];
    bare: Cost[];
}

/** Measures `pulumi preview` of a new cluster and of an unchanged one, with growing numbers of workers. */
export async function preview(say: Say, { rounds = 3, sizes = [10, 100, 1000] }: BenchOptions): Promise<Section> {
    const hosts = await StandInHosts.start();
    try {
        const all: Measured[] = [];
        for (const workers of sizes) {
            all.push(
                await measureSize(
                    hosts,
                    workers,
                    countsFor(hosts, runnerFor(workers))(workers),
                    workers < large ? rounds : 1,
                ),
            );
            say(timesOf(all[all.length - 1]).join(", "));
        }
        return section(all);
    } finally {
        hosts.stop();
    }
}

function measureSize(hosts: StandInHosts, workers: number, counts: Counts, rounds: number): Promise<Measured> {
    return besideBare(
        hosts,
        workers,
        counts,
        async (own, bare) => {
            const previews = async (...options: string[]) => {
                const pair: Pair = { own: [], bare: [] };
                for (let round = 0; round < rounds; round++) {
                    pair.own.push(await measured(own.stack, ["preview", ...options]));
                    pair.bare.push(await measured(bare.stack, ["preview", ...options]));
                }
                return pair;
            };
            const fresh = await previews();
            await make(own, workers);
            await measured(bare.stack, up, writeStateOnce);
            return {
                workers,
                counts,
                fresh,
                unchanged: await previews("--expect-no-changes"),
                stateSize: stateSize(own.stack),
            };
        },
        runnerFor(workers),
    );
}

async function make(own: LoopbackStack, workers: number): Promise<void> {
    own.setWorkers(Math.min(workers, made), "hashed");
    await measured(own.stack, up, writeStateOnce);
    if (workers > made) {
        own.copyWorker(made, workers);
        own.setWorkers(workers, "hashed");
        // The load balancer's host gets a list of the nodes.
        await measured(own.stack, up, writeStateOnce);
    }
}

function section(all: Measured[]): Section {
    return {
        title: "`pulumi preview` by cluster size",
        date: new Date().toISOString(),
        words: [
            "Three masters, a load balancer and the given number of workers. The bare program registers the same " +
                "number of resources, which do nothing. Fresh: nothing exists yet. Unchanged: everything exists and " +
                "stays.",
            "known_hosts has a line for each host: plain in the fresh preview, hashed in the unchanged one.",
        ],
        tables: [
            {
                titles: ["workers", "resources", "fresh", "bare", "ratio", "unchanged", "bare", "ratio"],
                rows: all.map(timesOf),
            },
            {
                titles: ["workers", "CPU, fresh", "bare", "ratio", "CPU, unchanged", "bare", "ratio"],
                rows: all.map(({ workers, fresh, unchanged }) => [
                    titleOf(workers),
                    ...columnsOf(fresh.own, fresh.bare, cpuOf),
                    ...columnsOf(unchanged.own, unchanged.bare, cpuOf),
                ]),
            },
            {
                titles: ["workers", "memory, engine", "bare", "memory, Node.js", "bare", "state"],
                rows: all.map((one) => [String(one.workers), ...memoriesOf(one), bytes(one.stateSize)]),
            },
        ],
        pictures: [],
        limits: [
            `In clusters with more than ${made} workers, the state of the others is a copy with different names ` +
                "and addresses. The engine sees no difference.",
            "Memory is the maximum of one process, in the unchanged preview. CPU is the sum of all processes of a " +
                "run: compare it if the machine was busy with other work.",
            `From ${large} workers on, each side runs once.`,
        ],
    };
}

function timesOf({ workers, counts, fresh, unchanged }: Measured): string[] {
    const columns = ({ own, bare }: Pair) => columnsOf(own, bare, timeOf);
    return [titleOf(workers), String(counts.resources), ...columns(fresh), ...columns(unchanged)];
}

function memoriesOf({ unchanged: { own, bare } }: Measured): string[] {
    const memory = (costs: Cost[], of: "engineMemory" | "nodeMemory") => bytes(median(costs.map((cost) => cost[of])));
    return (["engineMemory", "nodeMemory"] as const).flatMap((of) => [memory(own, of), memory(bare, of)]);
}
