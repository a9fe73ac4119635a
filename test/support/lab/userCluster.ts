import { strict as assert } from "node:assert";
import { once } from "node:events";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { startedFor } from "../../../cli/stack/orphans";
import { merge } from "../../../config/defaults/merge";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { installed } from "../engine/projects";
import { Application } from "./application";
import { UpgradeCluster } from "./upgradeCluster";

/** A cluster as users have it: the installed package, `init`, a login with sudo, a plain `pulumi`, and `runner: command`. */
export class UserCluster extends UpgradeCluster {
    readonly application = new Application(this);
    /** What the stack file has. */
    settings: ClusterConfig;

    constructor(name: string) {
        super(name, installed);
        // Only `npm run pulumi` sets these.
        for (const variable of ["PULUMI_PARALLEL", "PULUMI_NODEJS_TRANSPILE_ONLY", startedFor]) {
            this.stack.variables[variable] = undefined;
        }
    }

    /** Starts the hosts, and lets `kubeadm-ha init` write the project. */
    async init(masters: string[], workers: string[], settings: Partial<ClusterConfig> = {}): Promise<void> {
        await this.lab.up(["lb", ...masters, ...workers]);
        const file = (name) => join(this.stack.folder, name);
        const { ssh, packages, kubeadm, ...ofLab } = this.config([], []);
        // By default, each host measures all its containers once a second.
        const plugins = { "io.containerd.cri.v1.runtime": { stats_collect_period: "10s" } };
        const containerd = merge(ofLab.containerd, { plugins });
        writeFileSync(file("lab.yaml"), stringify({ packages, containerd, kubeadm, ...settings }));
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
        copyFileSync(ssh.knownHosts, file("known_hosts"));
        this.change(parse(readFileSync(file(`Pulumi.${this.stack.name}.yaml`), "utf8")).config["kubeadm-ha:cluster"]);
        assert.deepEqual([this.settings.runner, this.settings.ssh.user], ["command", "lab"]);
    }

    /** Replaces these settings in the stack file. The others stay. */
    change(changes: Partial<ClusterConfig>): void {
        this.settings = { ...this.settings, ...changes };
        const namesOf = (hosts = []) => hosts.filter(({ lost }) => !lost).map(({ name }) => name);
        this.masters = namesOf(this.settings.masters);
        this.workers = namesOf(this.settings.workers);
        this.stack.configure({ cluster: this.settings });
    }

    /** Starts these hosts, and adds them to the stack file. */
    async add(...names: string[]): Promise<void> {
        await this.lab.up(names);
        const entries = (letter) =>
            names.filter((name) => name[0] === letter).map((name) => ({ name, host: this.lab.host(name).address }));
        const { masters, workers = [] } = this.settings;
        this.change({ masters: [...masters, ...entries("m")], workers: [...workers, ...entries("w")] });
    }

    /** Runs `pulumi up` with these changes, and returns its output. */
    up(changes: Partial<ClusterConfig> = {}): string {
        this.change(changes);
        return this.stack.upOrThrow().output;
    }

    /** Checks that `pulumi up` with these changes fails with these messages. Then takes them out of the stack file. */
    upFails(changes: Partial<ClusterConfig>, ...messages: RegExp[]): void {
        this.stack.configure({ cluster: { ...this.settings, ...changes } });
        const { status, output } = this.stack.up();
        this.change({});
        assert.ok(status !== 0 && messages.every((message) => message.test(output)), output);
    }

    /** Kills the engine when it prints these words, and follows docs/operations/README.md. */
    async upKilledAndContinued(words: string): Promise<void> {
        const engine = this.stack.startUp((printed) => printed.includes(words) && engine.kill("SIGKILL"));
        assert.deepEqual(await once(engine, "exit"), [null, "SIGKILL"]);
        engine.stdout.destroy();
        engine.stderr.destroy();
        this.stack.pulumiOrThrow(["cancel", "--yes"]);
        assert.match(this.up(), /pending operations/);
        this.stack.pulumiOrThrow(["refresh", "--clear-pending-creates", "--yes", "--skip-preview"]);
    }

    /** Like `underWrites`, and no request to the application may fail either. */
    underClients(change: () => unknown, staying?: string) {
        return this.underWrites(() => this.application.serves(change), staying);
    }

    /** It waits only for what does not work yet. */
    passesVerify(): void {
        const { status, output } = this.stack.verify("--wait=120");
        assert.equal(status, 0, output);
        assert.equal(output.match(/^\w+( +ok){4}$/gm)?.length, this.masters.length + this.workers.length, output);
    }

    /** Checks that the cluster has the hosts of the stack file, and that a further run has nothing to do. */
    async isSettled(): Promise<void> {
        await this.consistsOf(this.masters, this.workers);
        assert.deepEqual(this.stack.plan(), []);
    }
}
