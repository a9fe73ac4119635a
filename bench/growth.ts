import { StandInHosts } from "../test/support/engine/standInHosts";
import { cpuOf, measured } from "./engine";
import { type CostOfUp, costOfUp, LoopbackStack, stateSize, up, writeStateOnce } from "./loopback";
import type { BenchOptions, Say, Section } from "./section";
import { bytes, ratio, seconds } from "./statistics";
import { sidesOf } from "./versions";

/** Measures what a growth from three masters to five costs Pulumi, by the number of workers. */
export async function growth(say: Say, { rounds = 3, sizes = [2, 30], against }: BenchOptions): Promise<Section> {
    const hosts = await StandInHosts.start();
    const rows: string[][] = [];
    try {
        for (const workers of sizes) {
            rows.push(...(await rowsFor(hosts, workers, rounds, against)));
            say(rows.map((row) => row.join(", ")).join("\n"));
        }
    } finally {
        hosts.stop();
    }
    return {
        title: "Pulumi's work in a growth",
        date: new Date().toISOString(),
        words: ["From three masters to five. One sshd on loopback answers for all hosts, and its steps do nothing."],
        tables: [{ titles: ["workers", "version", "state", "writes", "written", "CPU", "ratio"], rows }],
        pictures: [],
        limits: [
            "The engine writes the whole state before and after each operation, with a backup each time. " +
                "A [bucket](nodes.md#large-clusters) gets each write, but no backup, as an upload.",
        ],
    };
}

async function rowsFor(hosts: StandInHosts, workers: number, rounds: number, against?: string): Promise<string[][]> {
    const sides = sidesOf(against).map(({ title, commit }) => ({
        title,
        own: new LoopbackStack(hosts, commit),
        before: "",
        costs: [] as CostOfUp[],
    }));
    try {
        for (const side of sides) {
            side.own.setWorkers(workers);
            await measured(side.own.stack, up, writeStateOnce);
            side.before = side.own.stack.export();
            side.own.masters = 5;
            side.own.setWorkers(workers);
        }
        for (let round = 1; round <= rounds; round++) {
            for (const { own, before, costs } of sides) {
                own.stack.import(before);
                costs.push(await costOfUp(own.stack));
            }
        }
        return sides.map(({ title, own, costs }) => [
            String(workers),
            title,
            bytes(stateSize(own.stack)),
            String(costs[0].writes),
            bytes(costs[0].written),
            seconds(costs.map(cpuOf)),
            ratio(costs.map(cpuOf), sides[sides.length - 1].costs.map(cpuOf)),
        ]);
    } finally {
        for (const { own } of sides) {
            own.stack.remove();
        }
    }
}
