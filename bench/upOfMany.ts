import { StandInHosts } from "../test/support/engine/standInHosts";
import { cpuOf } from "./engine";
import { costOfUp, LoopbackStack, stateSize } from "./loopback";
import type { BenchOptions, Say, Section } from "./section";
import { bytes, seconds } from "./statistics";

/** The runs, one after another, with what each changes in the configuration. */
const runs: Record<string, Partial<Pick<LoopbackStack, "masters" | "settings">>> = {
    create: {},
    "grow 3 → 5": { masters: 5 },
    "a setting of all kubelets": { settings: { kubeadm: { kubeletConfiguration: { maxPods: 120 } } } },
    "no change": {},
};

/** Measures what the usual runs cost Pulumi in a cluster with many workers. */
export async function upOfMany(say: Say, { sizes = [100] }: BenchOptions): Promise<Section> {
    const hosts = await StandInHosts.start();
    const rows: string[][] = [];
    try {
        for (const workers of sizes) {
            const own = new LoopbackStack(hosts);
            try {
                for (const [title, changes] of Object.entries(runs)) {
                    Object.assign(own, changes).setWorkers(workers);
                    const before = hosts.connections();
                    const cost = await costOfUp(own.stack);
                    rows.push([
                        String(workers),
                        title,
                        seconds([cost.milliseconds]),
                        seconds([cpuOf(cost)]),
                        bytes(stateSize(own.stack)),
                        String(cost.writes),
                        bytes(cost.written),
                        String(hosts.connections() - before),
                    ]);
                    say(rows[rows.length - 1].join(", "));
                }
            } finally {
                own.stack.remove();
            }
        }
    } finally {
        hosts.stop();
    }
    return {
        title: "`pulumi up` with many workers",
        date: new Date().toISOString(),
        words: ["Three masters, a load balancer and the given number of workers, on the same sshd."],
        tables: [{ titles: ["workers", "run", "time", "CPU", "state", "writes", "written", "logins"], rows }],
        pictures: [],
        limits: ["The cost of a run that changes all workers grows with the square of their number."],
    };
}
