import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { run } from "../lab/run";
import { bundle, copy, data } from "../package/bundle";
import { threeMasters, twoWorkers, verify, withLab } from "./benchCluster";
import type { BenchOptions, Say, Section } from "./section";
import { ratio, seconds } from "./statistics";

const workers = [...twoWorkers, "w3"];

/** Measures `status` of a healthy cluster of seven hosts, and a login to each of them. */
export function status(say: Say, { rounds = 3 }: BenchOptions): Promise<Section> {
    return withLab(async (cluster) => {
        await cluster.lab.up(workers);
        cluster.stack.configure({ cluster: cluster.config(threeMasters, workers) });
        cluster.stack.upOrThrow();
        await verify(cluster, cluster.kubeconfigFile(), threeMasters, workers);
        cluster.kubectl("wait", "--for=condition=Ready", "pods", "--all", "--all-namespaces", "--timeout=180s");
        const { stack } = cluster;
        const command = [await compiledCli(stack.folder), "status", "--stack", stack.name];
        const env = { ...stack.environment(), NODE_COMPILE_CACHE: undefined }; // only the scripts of a clone set it
        const ask = () => execFileSync(process.execPath, command, { cwd: stack.folder, env });
        const logIn = (host: string) =>
            run("ssh", ["-F", cluster.lab.sshConfig, "-o", "ControlPath=none", host, "true"]);
        ask(); // kubectl on the masters fills its cache
        const own: number[] = [];
        const logins: number[] = [];
        for (let round = 1; round <= rounds; round++) {
            own.push(await timed(ask));
            logins.push(await timed(() => Promise.all(cluster.hostsOn().map(logIn))));
            say(`round ${round} of ${rounds}: ${seconds(own)}, ${seconds(logins)}`);
        }
        return section(own, logins);
    });
}

/** Compiles the command `kubeadm-ha` as for the npm package. Returns its path. */
async function compiledCli(project: string): Promise<string> {
    const folder = join(project, "dist", "npm");
    await bundle("cli/main.ts", folder, "cli/main.js", "external");
    copy(data, folder);
    return join(folder, "cli", "main.js");
}

async function timed(work: () => unknown): Promise<number> {
    const begin = performance.now();
    await work();
    return performance.now() - begin;
}

function section(own: number[], logins: number[]): Section {
    return {
        title: "`status`",
        date: new Date().toISOString(),
        words: [
            "The npm package's `kubeadm-ha status`, for a healthy cluster with a load balancer, three masters and " +
                "three workers. The other side runs " +
                "`ssh HOST true` on all seven hosts at once. Goal: 3 ×.",
        ],
        tables: [{ titles: ["status", "ssh", "ratio"], rows: [[seconds(own), seconds(logins), ratio(own, logins)]] }],
        pictures: [],
        limits: [],
    };
}
