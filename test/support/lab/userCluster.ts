import { strict as assert } from "node:assert";
import { once } from "node:events";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { startedFor } from "../../../cli/stack/orphans";
import { merge } from "../../../config/defaults/merge";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { addPlugin, installed } from "../engine/projects";
import { Application } from "./application";
import { UpgradeCluster } from "./upgradeCluster";

type Entry = ClusterConfig["masters"][number];

/** By a host's name: the further settings of its entry in the stack file, or null for no entry. */
type Entries = Record<string, Partial<Entry> | null>;

/** The lab has only three hosts for etcd. */
export const labHost = (name: string) => ({ e4: "m4", e5: "m5" })[name] ?? name;

const namesOf = (hosts: { name: string; lost?: boolean }[] = []) =>
    hosts.flatMap(({ name, lost }) => (lost ? [] : [name])).sort();

/** A cluster as users have it: the installed package, `init`, a login with sudo, a plain `pulumi`, and `runner: command`. */
export class UserCluster extends UpgradeCluster {
    readonly application = new Application(this);
    /** What the stack file has. */
    settings!: ClusterConfig;
    /** Its secrets, by their paths. */
    secrets: Record<string, string> = {};
    /** Of an external etcd. */
    members: string[] = [];
    isDestroyed = false;

    constructor(name: string) {
        super(name, installed);
        // Only `npm run pulumi` sets these.
        for (const variable of ["PULUMI_PARALLEL", "PULUMI_NODEJS_TRANSPILE_ONLY", startedFor]) {
            this.stack.variables[variable] = undefined;
        }
    }

    /** Starts the hosts, and lets `kubeadm-ha init` write the project. */
    async init(names: string[], settings: Partial<ClusterConfig> = {}): Promise<void> {
        const [masters, workers, members] = [..."mwe"].map((letter) => names.filter((name) => name[0] === letter));
        await this.lab.up(["lb", ...masters, ...workers]);
        const file = (name: string) => join(this.stack.folder, name);
        const { ssh = {}, kubernetesVersion, packages, kubeadm, network, ...ofLab } = this.config([], []);
        // By default, each host measures all its containers once a second.
        const plugins = { "io.containerd.cri.v1.runtime": { stats_collect_period: "10s" } };
        const containerd = merge(ofLab.containerd ?? {}, { plugins });
        writeFileSync(
            file("lab.yaml"),
            stringify({ kubernetesVersion, packages, containerd, kubeadm, network, ...settings }),
        );
        rmSync(file("Pulumi.yaml"));
        rmSync(file("index.js"));
        const hosts = Object.entries({ "load-balancer": ["lb"], master: masters, worker: workers }).flatMap(
            ([role, names]) => names.map((name) => `--${role}=lab@${this.lab.host(name).address}`),
        );
        const options = [`--ssh-key=${ssh.privateKeyFile}`, `--settings=${file("lab.yaml")}`, "--yes"];
        const { status, stdout, stderr } = this.stack.command("init", ...hosts, ...options);
        // Lab hosts get warnings, such as for a slow disk.
        assert.ok(status <= 1, stdout + stderr);
        // For the hosts that join later.
        copyFileSync(ssh.knownHosts as string, file("known_hosts"));
        const written = this.writtenSettings();
        // Tests add workers later, and expect their pods there.
        this.change({ ...written, masters: written.masters.map(({ taints: _, ...master }) => master) });
        assert.deepEqual([this.settings.runner, this.settings.ssh?.user], ["command", "lab"]);
        await this.add(...members);
    }

    /** What `init` has written into the stack file. A single load balancer is `loadBalancer`, which is what the tests replace. */
    writtenSettings(): ClusterConfig {
        const file = join(this.stack.folder, `Pulumi.${this.stack.name}.yaml`);
        const written = parse(readFileSync(file, "utf8")).config["kubeadm-ha:cluster"];
        const { loadBalancers, ...rest } = written;
        return loadBalancers?.length === 1 && !rest.virtualIp ? { ...rest, loadBalancer: loadBalancers[0] } : written;
    }

    /** Names the plugin in the project, and returns the setting that uses it. */
    withPlugin(): Partial<ClusterConfig> {
        if (!readFileSync(join(this.stack.folder, "Pulumi.yaml"), "utf8").includes("\nplugins:")) {
            addPlugin(this.stack.folder);
        }
        return { runner: "plugin" };
    }

    addressOf(name: string): string {
        return this.lab.host(labHost(name)).address;
    }

    /** Replaces these settings in the stack file. The others stay. */
    change(changes: Partial<ClusterConfig>): void {
        this.settings = { ...this.settings, ...changes };
        this.masters = namesOf(this.settings.masters);
        this.workers = namesOf(this.settings.workers);
        this.members = namesOf(this.externalEtcd.hosts);
        this.stack.configure({ cluster: this.settings, secrets: this.secrets });
    }

    get externalEtcd() {
        const { etcd } = this.settings;
        return etcd?.topology === "external" ? etcd : { topology: "external" as const, hosts: [] };
    }

    /** The lists of hosts with these entries added, replaced or removed. The first letter of a name tells its list. */
    hostsWith(entries: Entries): Partial<ClusterConfig> {
        const edited = (letter: string, hosts: Entry[] = []) => {
            const byName = new Map<string, Entry | null>(hosts.map((host) => [host.name, host]));
            for (const [name, entry] of Object.entries(entries).filter(([name]) => name[0] === letter)) {
                byName.set(name, entry && { name, host: this.addressOf(name), ...entry });
            }
            return [...byName.values()].filter((host) => !!host);
        };
        const hosts = edited("e", this.externalEtcd.hosts);
        return {
            masters: edited("m", this.settings.masters),
            workers: edited("w", this.settings.workers),
            ...(hosts.length > 0 && { etcd: { ...this.externalEtcd, hosts } }),
        };
    }

    /** Writes a manifest into the project, and returns its entry for `addons`. */
    manifest(name: string, text: string) {
        writeFileSync(join(this.stack.folder, `${name}.yaml`), text);
        return { name, manifest: `./${name}.yaml` };
    }

    /** The present `kubeadm` settings with these. */
    kubeadmWith(more: ClusterConfig["kubeadm"]): Partial<ClusterConfig> {
        return { kubeadm: merge(this.settings.kubeadm ?? {}, more ?? {}) };
    }

    /** Starts these hosts, and adds them to the stack file. */
    async add(...names: string[]): Promise<void> {
        await this.lab.up(names.map(labHost));
        this.change(this.hostsWith(Object.fromEntries(names.map((name) => [name, {}]))));
    }

    /** Adds the missing ones of these hosts to the stack file, and removes all others. */
    async keepOnly(names: string[]): Promise<void> {
        const { masters, workers = [] } = this.settings;
        const present = [...masters, ...workers, ...this.externalEtcd.hosts].map(({ name }) => name);
        const others = present.filter((name) => !names.includes(name));
        await this.add(...names.filter((name) => !present.includes(name)));
        this.change(this.hostsWith(Object.fromEntries(others.map((name) => [name, null]))));
    }

    /** Runs `pulumi up` with these changes, and returns its output. */
    up(changes: Partial<ClusterConfig> = {}): string {
        this.change(changes);
        return this.stack.upOrThrow().output;
    }

    upWithHosts(entries: Entries, changes: Partial<ClusterConfig> = {}): string {
        return this.up({ ...this.hostsWith(entries), ...changes });
    }

    /** Lifts the protection, as docs/emergencies.md#delete-a-cluster says, and runs `pulumi destroy --run-program`. */
    destroy(): void {
        if (this.settings.protect !== false) {
            this.up({ protect: false });
        }
        this.stack.destroyOrThrow();
        this.isDestroyed = true;
    }

    /** Checks that `pulumi up` with these changes fails with these messages. Then takes them out of the stack file. */
    upFails(changes: Partial<ClusterConfig>, ...messages: RegExp[]): void {
        this.stack.configure({ cluster: { ...this.settings, ...changes }, secrets: this.secrets });
        const { status, output } = this.stack.up();
        this.change({});
        assert.ok(status !== 0 && messages.every((message) => message.test(output)), output);
    }

    /** Kills the engine when it prints these words, and removes its lock. */
    async upKilled(words: string): Promise<void> {
        const engine = this.stack.startUp((printed) => printed.includes(words) && engine.kill("SIGKILL"));
        assert.deepEqual(await once(engine, "exit"), [null, "SIGKILL"]);
        engine.stdout?.destroy();
        engine.stderr?.destroy();
        this.stack.pulumiOrThrow(["cancel", "--yes"]);
    }

    /** Follows docs/emergencies.md after the engine was killed. */
    async upKilledAndContinued(words: string): Promise<void> {
        await this.upKilled(words);
        assert.match(this.up(), /pending operations/);
        this.clearPendingCreates();
    }

    clearPendingCreates(): void {
        this.stack.pulumiOrThrow(["refresh", "--clear-pending-creates", "--yes", "--skip-preview"]);
    }

    /** Renews the certificates, by a replacement of the resource that tells when they are due. */
    renewCertificates(): void {
        this.stack.upOrThrow("--replace", "**-pki-renewal");
    }

    /** Like `underWrites`, and no request to the application may fail either. */
    underClients(change: () => unknown, staying?: string) {
        return this.underWrites(() => this.application.serves(change), staying);
    }

    /** Runs `recover` with these options, which must succeed. Returns its output. */
    recover(...options: string[]): string {
        const { status, stdout, stderr } = this.stack.command("recover", ...options, "--yes");
        assert.equal(status, 0, stdout + stderr);
        return stdout + stderr;
    }

    /** UID of the namespace kube-system, which `kubeadm init` creates. It identifies the cluster. */
    uid(): string {
        return this.kubectl("get", "namespace", "kube-system", "--output=jsonpath={.metadata.uid}");
    }

    /** Checks that these hosts have nothing of a node or an etcd member. */
    async areClean(hosts: string[]): Promise<void> {
        const traces =
            "ls /etc/kubernetes /var/lib/etcd; iptables-save | grep -c KUBE-; systemctl is-active kubelet; true";
        for (const name of hosts) {
            const { stdout } = await this.lab.ssh(labHost(name), traces);
            assert.doesNotMatch(stdout, /\.conf|member|^active|^[1-9]/m, `${name}: ${stdout}`);
        }
    }

    /** It waits only for what does not work yet. */
    passesVerify(): void {
        const { status, output } = this.stack.verify("--wait=120");
        assert.equal(status, 0, output);
        // The fifth column is for NetworkPolicies, if the pod network enforces them.
        assert.equal(output.match(/^\w+( +ok){4,5}$/gm)?.length, this.masters.length + this.workers.length, output);
    }

    /** Checks the Nodes, etcd's members, and the addresses that the load balancer and the API servers use. */
    async hasItsHosts(): Promise<void> {
        const { masters, workers, members, settings } = this;
        assert.deepEqual(this.readyNodes(), [...masters, ...workers].sort());
        const labelled = ["--selector=node-role.kubernetes.io/control-plane", "-o=jsonpath={.items[*].metadata.name}"];
        assert.equal(this.kubectl("get", "nodes", ...labelled), masters.join(" "));
        const withEtcd = members.length > 0 ? members : masters;
        assert.deepEqual(
            await this.etcdMembers(labHost(withEtcd[0])),
            withEtcd.map((name) => `${name} started`),
        );
        if (settings.loadBalancer || namesOf(settings.loadBalancers).includes("lb")) {
            assert.deepEqual(
                await this.backEnds(),
                masters.map((name) => `${this.addressOf(name)}:6443`),
            );
        }
        if (members.length > 0) {
            await this.usesEtcdAt(members.map((name) => `https://${this.addressOf(name)}:2379`).sort());
        }
    }

    /** Like `hasItsHosts`, and a further run has nothing to do. */
    async isSettled(): Promise<void> {
        await this.hasItsHosts();
        assert.deepEqual(this.stack.plan(), []);
    }

    private async usesEtcdAt(endpoints: string[]): Promise<void> {
        for (const master of this.masters) {
            // Its Pod may be outdated for a while.
            const { stdout } = await this.lab.ssh(master, "pgrep --exact --list-full kube-apiserver");
            assert.equal(/--etcd-servers=(\S+)/.exec(stdout)?.[1], endpoints.join(), master);
        }
        const config = this.kubectl("get", "configmap/kubeadm-config", "-n=kube-system", "-o=jsonpath={.data.*}");
        assert.deepEqual([...new Set(config.match(/https:\/\/[\d.]+:2379/g))].sort(), endpoints);
    }
}
