import { strict as assert } from "node:assert";
import { StandInHosts } from "../test/support/engine/standInHosts";
import { measured } from "./engine";
import { LoopbackStack, up, writeStateOnce } from "./loopback";
import type { BenchOptions, Say, Section } from "./section";
import { ratio, seconds } from "./statistics";

/** Lines in the form of kubelet's, more than any host may send. */
const journal = Array.from(
    { length: 6000 },
    (_, line) =>
        `2027-01-01T00:00:00+0000 node kubelet[812]: I0101 00:00:00.${line} 812 reconciler_common.go:251] ` +
        `"Volume attached" pod="shop/web-${line}" podUID="${crypto.randomUUID()}"\n`,
).join("");

/** Compares `support` and `kubeconfig` with `status`, for a load balancer, a master and a number of workers. */
export async function support(say: Say, { rounds = 3, sizes = [1, 98] }: BenchOptions): Promise<Section> {
    const hosts = await StandInHosts.start();
    const own = new LoopbackStack(hosts);
    const rows: string[][] = [];
    const timed = (command: string, ...args: string[]): number => {
        const begin = performance.now();
        const { stdout, stderr } = own.stack.command(command, ...args);
        assert.match(stdout, /^Stack bench|\.(tar\.gz|yaml)$/m, stderr);
        assert.doesNotMatch(stdout + stderr, /does not answer|no login|no report/);
        return performance.now() - begin;
    };
    try {
        hosts.setJournal(journal);
        own.masters = 1;
        own.settings = { users: [{ name: "on-call", role: "view" }] };
        for (const workers of sizes) {
            own.setWorkers(workers);
            await measured(own.stack, up, writeStateOnce);
            timed("status"); // Node.js fills its cache
            const times = Array.from({ length: rounds }, () => [
                timed("status"),
                timed("support"),
                timed("kubeconfig", "on-call"),
            ]);
            const [ofStatus, ...others] = [0, 1, 2].map((side) => times.map((round) => round[side]));
            rows.push([
                String(workers + 2),
                seconds(ofStatus),
                ...others.flatMap((one) => [seconds(one), ratio(one, ofStatus)]),
            ]);
            say(rows[rows.length - 1].join(", "));
        }
    } finally {
        own.stack.remove();
        hosts.stop();
    }
    return {
        title: "`support` and `kubeconfig`",
        date: new Date().toISOString(),
        words: ["One sshd on loopback answers for all hosts. Each sends as many log lines as the size limit allows."],
        tables: [{ titles: ["hosts", "status", "support", "ratio", "kubeconfig", "ratio"], rows }],
        pictures: [],
        limits: ["The hosts run no script, so the time to read their logs is not included."],
    };
}
