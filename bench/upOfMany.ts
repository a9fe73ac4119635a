import { StandInHosts } from "../test/support/engine/standInHosts";
import { cpuOf } from "./engine";
import { type CostOfUp, costOfUp, LoopbackStack, stateSize, up } from "./loopback";
import type { BenchOptions, Say, Section } from "./section";
import { bytes, ratio, seconds } from "./statistics";
import { type Side, sidesOf } from "./versions";

/** The runs, one after another, with what each changes in the configuration. */
const runs: Record<string, Partial<Pick<LoopbackStack, "masters" | "settings">>> = {
    create: {},
    "grow 3 → 5": { masters: 5 },
    "a setting of all kubelets": { settings: { kubeadm: { kubeletConfiguration: { maxPods: 120 } } } },
    "no change": {},
    preview: {},
};

/** Measures what the usual runs cost Pulumi in a cluster with many workers. */
export async function upOfMany(say: Say, { sizes = [100], against }: BenchOptions): Promise<Section> {
    const hosts = await StandInHosts.start();
    const rows: string[][] = [];
    try {
        for (const workers of sizes) {
            rows.push(...(await rowsFor(hosts, workers, sidesOf(against), say)));
        }
    } finally {
        hosts.stop();
    }
    return {
        title: "`pulumi up` with many workers",
        date: new Date().toISOString(),
        words: ["Three masters, a load balancer and the given number of workers, on the same sshd."],
        tables: [
            {
                titles: ["workers", "run", "version", "time", "ratio", "CPU", "state", "writes", "written", "logins"],
                rows,
            },
        ],
        pictures: [],
        limits: ["The cost of a run that changes all workers grows with the square of their number."],
    };
}

async function rowsFor(hosts: StandInHosts, workers: number, sides: Side[], say: Say): Promise<string[][]> {
    const stacks = sides.map(({ commit }) => new LoopbackStack(hosts, commit));
    const rows: string[][] = [];
    try {
        for (const [title, changes] of Object.entries(runs)) {
            const costs: (CostOfUp & { state: number; logins: number })[] = [];
            for (const own of stacks) {
                Object.assign(own, changes).setWorkers(workers);
                const before = hosts.connections();
                const cost = await costOfUp(own.stack, title === "preview" ? ["preview"] : up);
                costs.push({ ...cost, state: stateSize(own.stack), logins: hosts.connections() - before });
            }
            for (const [index, cost] of costs.entries()) {
                const { milliseconds, state, writes, written, logins } = cost;
                const times = [seconds([milliseconds]), ratio([milliseconds], [costs[costs.length - 1].milliseconds])];
                const others = [seconds([cpuOf(cost)]), bytes(state), String(writes), bytes(written), String(logins)];
                rows.push([String(workers), title, sides[index].title, ...times, ...others]);
                say(rows[rows.length - 1].join(", "));
            }
        }
    } finally {
        for (const { stack } of stacks) {
            stack.remove();
        }
    }
    return rows;
}
