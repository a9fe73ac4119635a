import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { Lab } from "../../../lab/lab";
import { kubectlPath, pieceFolder } from "../../../toolchain/locate";
import { projectFolder } from "../../../toolchain/projectState";
import { Writer, type WriterReport } from "../clients/writer";
import { TestStack } from "../engine/stack";

/** Cluster on the hosts of a separate lab. It uses the dev stack's configuration with that lab's addresses and keys. */
export class LabCluster {
    readonly lab: Lab;
    readonly stack: TestStack;
    /** Default: the plugin, which the project has. */
    runner = process.env.RUNNER as ClusterConfig["runner"];
    private stateOfKubeconfig?: string;

    /** @param program folder of the Pulumi program in a clone, or `installed` */
    constructor(name: string, program = ".") {
        this.lab = Lab.open(name);
        this.stack = new TestStack(name, program);
    }

    /** Configuration of the stack with these masters and workers. */
    config(masters: string[], workers: string[], changes: Partial<ClusterConfig> = {}): ClusterConfig {
        const file = readFileSync(join(projectFolder, "Pulumi.dev.yaml"), "utf8");
        const { loadBalancers: _, ...dev } = parse(file).config["kubeadm-ha:cluster"] as ClusterConfig;
        const labels = new Map(dev.workers?.map((worker) => [worker.name, worker.labels]));
        const at = (name: string) => ({ name, host: this.lab.host(name).address, labels: labels.get(name) ?? {} });
        return {
            ...dev,
            runner: this.runner,
            ssh: {
                privateKeyFile: join(this.lab.folder, "id_ed25519"),
                knownHosts: join(this.lab.folder, "known_hosts"),
            },
            loadBalancer: { host: this.lab.host("lb").address },
            masters: masters.map(at),
            workers: workers.map(at),
            ...changes,
        };
    }

    /** Settings that add the lab's second load balancer, and make it the endpoint. */
    behindSecondLoadBalancer(): Partial<ClusterConfig> {
        const loadBalancers = ["lb", "lb2"].map((name) => ({ name, host: this.lab.host(name).address }));
        return { loadBalancer: undefined, loadBalancers, endpoint: `${loadBalancers[1].host}:6443` };
    }

    /** File with the stack's kubeconfig output. The engine runs again only if the state has changed. */
    kubeconfigFile(): string {
        const file = join(this.stack.folder, "kubeconfig");
        const state = this.stack.stateFile();
        if (state !== this.stateOfKubeconfig) {
            writeFileSync(file, this.stack.output("kubeconfig"), { mode: 0o600 });
            this.stateOfKubeconfig = state;
        }
        return file;
    }

    /**
     * Changes the cluster while clients write, read and watch continuously. No request may fail, no acknowledged write
     * may be lost, no read may return an older value, and no watch may miss an event.
     * @param staying a master whose API server runs throughout: half of the clients use it directly
     * @param excused failures that docs/tested.md lists as a known limit
     */
    async underWrites(change: (writer: Writer) => unknown, staying?: string, excused?: RegExp): Promise<WriterReport> {
        const direct = staying && `https://${this.lab.host(staying).address}:6443`;
        const writer = await Writer.start(this.kubeconfigFile(), direct);
        let report: WriterReport;
        try {
            await change(writer);
        } finally {
            report = await writer.stop();
        }
        assert.deepEqual(
            report.failures.filter((failure) => !excused?.test(failure)),
            [],
        );
        assert.deepEqual(report.violations, []);
        console.log(`      (${report.writes} writes, the slowest request took ${report.slowest} ms)`);
        return report;
    }

    /** Runs kubectl with the stack's kubeconfig output. Throws an error with its message if it fails. */
    kubectl(...args: string[]): string {
        const { status, stdout, stderr } = spawnSync(kubectlPath(), ["--kubeconfig", this.kubeconfigFile(), ...args], {
            encoding: "utf8",
        });
        if (status !== 0) {
            throw new Error(`kubectl ${args.join(" ")} ended with status ${status}:\n${stderr}`);
        }
        return stdout.trim();
    }

    /** Applies this manifest with kubectl. */
    apply(manifest: string): void {
        const file = join(this.stack.folder, "manifest.yaml");
        writeFileSync(file, manifest);
        this.kubectl("apply", "--filename", file);
    }

    /** Waits until all nodes are Ready, and returns their names. */
    readyNodes(): string[] {
        this.kubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=180s");
        return this.kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.name}").split(" ").sort();
    }

    /** Distinct kubelet versions of the nodes, for example "v1.36.3". */
    kubeletVersions(): string[] {
        const versions = this.kubectl("get", "nodes", "--output=jsonpath={.items[*].status.nodeInfo.kubeletVersion}");
        return [...new Set(versions.split(" "))];
    }

    /** Checks that exactly these masters are etcd members and backends, and that all nodes exist and are Ready. */
    async consistsOf(masters: string[], workers: string[]): Promise<void> {
        assert.deepEqual(this.readyNodes(), [...masters, ...workers].sort());
        assert.deepEqual(
            await this.etcdMembers(masters[0]),
            masters.map((name) => `${name} started`),
        );
        assert.deepEqual(
            await this.backEnds(),
            masters.map((name) => `${this.lab.host(name).address}:6443`),
        );
    }

    /** etcd members that one of them lists: "m1 started", "m2 learner" … */
    async etcdMembers(from: string): Promise<string[]> {
        const members = (await this.etcdctl(from, "member list"))
            .trim()
            .split("\n")
            .map((line) => line.split(", "));
        return members
            .map(([, state, name, , , learner]) => `${name} ${learner === "true" ? "learner" : state}`)
            .sort();
    }

    /** Output of etcdctl in the container of a host's member. */
    async etcdctl(host: string, words: string): Promise<string> {
        const pki = "/etc/kubernetes/pki/etcd";
        const { stdout } = await this.lab.ssh(
            host,
            `crictl exec $(crictl ps --name '^etcd$' --quiet) etcdctl --endpoints https://127.0.0.1:2379 --cacert ${pki}/ca.crt` +
                ` --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key ${words}`,
        );
        return stdout;
    }

    /** host:port of the load balancer's backends. */
    async backEnds(): Promise<string[]> {
        const { stdout } = await this.lab.ssh(
            "lb",
            "sed -n 's/^ *server \\([0-9.:]*\\) .*/\\1/p' /etc/kubeadm-ha/nginx.conf",
        );
        return stdout.trim().split("\n").sort();
    }

    /**
     * Runs `pulumi up`, and kills a step on its host as soon as it logs this text. Child processes of the step
     * continue, as after a lost connection. Returns the output.
     */
    async upCutOff(host: string, step: string, words: string): Promise<string> {
        const log = `/var/log/kubeadm-ha/${step}.log`;
        const watching = this.lab.ssh(host, "timeout 1200 bash -s", {
            check: false,
            stdin: `
                mkdir -p /var/log/kubeadm-ha && touch ${log}
                size=$(wc -c <${log})
                until tail -c +$((size + 1)) ${log} | grep -qF "${words}"; do sleep 0.02; done
                pkill -KILL -f '^bash (/usr/local/lib/kubeadm-ha|/run/tmp[.][^/]+)/steps/${step}.sh'`,
        });
        const { status, output } = await this.stack.upWatched();
        assert.notEqual(status, 0, output);
        const watched = await Promise.race([watching, sleep(10_000)]);
        assert.equal(watched?.status, 0, `It was not cut off at "${words}", but ended like this:\n${output}`);
        return output;
    }

    /** Switches these hosts off, and deletes their disks. */
    async lose(...hosts: string[]): Promise<void> {
        for (const host of hosts) {
            await this.lab.crash(host);
            rmSync(join(this.lab.folder, "hosts", host), { recursive: true });
        }
    }

    /** Waits until the cluster has noticed that these nodes are down. */
    noticesLossOf(...nodes: string[]): void {
        this.kubectl("wait", "--for=condition=Ready=Unknown", "node", ...nodes, "--timeout=180s");
    }

    /** Time at which a step on a host last logged this text. */
    async timeOf(host: string, step: string, words: string): Promise<number> {
        const { stdout } = await this.lab.ssh(
            host,
            `grep '${words}' /var/log/kubeadm-ha/${step}.log | tail -n 1; date +%z`,
        );
        const [line, zone] = stdout.trim().split("\n");
        return Date.parse(`${line.split(" ")[0]}${zone}`);
    }

    /** Names of the running hosts. */
    hostsOn(): string[] {
        return this.lab
            .status()
            .filter(({ on }) => on)
            .map(({ name }) => name);
    }

    /** Number of SSH logins that these hosts have accepted so far, including those of this query. */
    async logins(hosts: string[]): Promise<number> {
        const counts = hosts.map(async (name) => {
            const { stdout } = await this.lab.ssh(name, "journalctl --quiet --unit ssh --grep '^Accepted' | wc -l");
            return Number(stdout);
        });
        return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
    }

    /**
     * Runs kubeadm's end-to-end suite. Two of its specs need a valid bootstrap token, which clusters do not have by
     * design. The token is created for the run and revoked afterwards.
     */
    async kubeadmSuite(master: string): Promise<{ status: number; output: string }> {
        const kubeadm = (words: string) =>
            this.lab.ssh(master, `kubeadm token ${words} --kubeconfig /etc/kubernetes/admin.conf`);
        const { stdout: token } = await kubeadm("create --ttl 5m");
        try {
            const suite = join(pieceFolder("kubernetes-e2e"), "e2e_kubeadm.test");
            const args = [
                "--kubeconfig",
                this.kubeconfigFile(),
                "--ginkgo.skip=copy-certs",
                "--ginkgo.no-color",
                "--report-dir=",
            ];
            const { status, stdout, stderr } = spawnSync(suite, args, { cwd: this.stack.folder, encoding: "utf8" });
            return { status: status ?? 1, output: stdout + stderr };
        } finally {
            await kubeadm(`delete ${token.trim()}`);
        }
    }

    async remove(): Promise<void> {
        await this.lab.down();
        this.stack.remove();
    }
}
