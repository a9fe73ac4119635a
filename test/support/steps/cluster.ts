import { strict as assert } from "node:assert";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import type { HostFolder, ShellRun } from "../hostFolder";
import { bundles } from "./configs";
import { changedPaths, type FileTree, readTree, stepUser, writeTree } from "./fileTree";
import { Sandbox } from "./sandbox";
import type { Step } from "./steps";

/** The files of each host, and those of the simulation under "cluster". */
export type State = Record<string, FileTree>;

/** Files that each step writes for itself: its input, its lock, and the record for `npm run status`. */
const bookkeeping = /^\w+\/(run\/kubeadm-ha|scripts\/new|var\/lib\/kubeadm-ha\/settings)/;

/** Hosts on which the real hosts/step runs against stand-ins. standIns/cluster.sh describes what is simulated. */
export class Cluster {
    private readonly sandbox: Sandbox;
    private readonly printed: Record<string, string> = {};
    private clock: number;
    /** Seconds by which the clock of the hosts has started behind this machine's. */
    private readonly lag: number;
    readonly empty: State;

    /** @param time of the hosts, in milliseconds since 1970. Default: the present */
    constructor(addresses?: Record<string, string>, time?: number) {
        const now = Date.now();
        this.sandbox = new Sandbox(addresses);
        this.clock = Math.floor((time ?? now) / 1000);
        this.lag = Math.floor(now / 1000) - this.clock;
        this.empty = this.save();
    }

    host(name: string): HostFolder {
        return this.sandbox.hosts[name];
    }

    /** Runs steps that must succeed. Returns the output of the last one. */
    async run(...steps: Step[]): Promise<string> {
        let output = "";
        for (const step of steps) {
            const { status, stdout, stderr } = await this.attempt(step);
            assert.equal(status, 0, stderr);
            output = stdout + stderr;
        }
        return output;
    }

    /** Runs a step that may fail. It waits before each change until `atPoint` has returned. */
    async attempt({ host, name, input }: Step, atPoint?: (point: string) => void): Promise<ShellRun> {
        const { args, stdin } = await input(this.printed);
        const folder = this.host(host);
        this.clock += 60;
        const options = this.optionsOn(host, { CLOCK: `${this.clock}`, TRACE_CHANNEL: atPoint ? "3" : "" });
        const child = spawn("bash", [join(folder.path, "scripts/step"), name, ...args], {
            ...options,
            stdio: ["pipe", "pipe", "pipe", "pipe"],
        });
        const channel = child.stdio[3] as Duplex;
        createInterface(channel).on("line", (point) => {
            try {
                atPoint?.(point.replaceAll(folder.path, ""));
            } finally {
                channel.write("\n");
            }
        });
        child.stdin.on("error", () => {}); // a step that has nothing to do does not read all of its input
        child.stdin.end(folder.relocate(stdin).replaceAll(bundles, `file://${this.sandbox.path}/bundles`));
        const [stdout, stderr, [status]] = await Promise.all([
            text(child.stdout),
            text(child.stderr),
            once(child, "close"),
        ]);
        this.printed[name] = stdout;
        this.settle(host);
        assert.ok(!existsSync(this.file("errors")), `${this.read("errors")}\n${stderr}`);
        return { status, stdout, stderr };
    }

    /** Leaves what the step leaves if it is killed before the first command that matches. */
    async interrupt(step: Step, command: RegExp): Promise<void> {
        let state: State | undefined;
        await this.attempt(step, (point) => {
            state ??= command.test(point) ? this.save() : undefined;
        });
        assert.ok(state, `No command of ${step.name} matches ${command}`);
        this.restore(state);
        this.settle(step.host);
    }

    /** Runs a command that must succeed, as an administrator on this host would. */
    shell(host: string, command: string): string {
        const script = this.host(host).relocate(command);
        const { status, stdout, stderr } = spawnSync("bash", ["--norc", "-ec", script], {
            ...this.optionsOn(host),
            encoding: "utf8",
        });
        assert.equal(status, 0, `${command}: ${stderr}${this.read("errors")}`);
        return stdout.trim();
    }

    /** Lets kubelet act on what has changed. */
    settle(host: string): void {
        this.shell(host, "settle");
    }

    switchOff(...hosts: string[]): void {
        for (const host of hosts) {
            this.shell(host, "systemctl stop kubelet; crictl pods --quiet | xargs -r crictl --timeout=60s rmp --force");
        }
    }

    /** For example ["m1", "m2 learner"]. */
    get members(): string[] {
        return this.list("members").map((name) =>
            `${name} ${this.read(`members/${name}`).split(" ")[0]}`.replace(" voter", ""),
        );
    }

    get nodes(): string[] {
        return this.list("nodes");
    }

    get cordons(): string[] {
        return this.list("cordons");
    }

    /** Whether etcd has been without a quorum since `forgetOutage`. */
    get hadOutage(): boolean {
        return existsSync(this.file("outage"));
    }

    forgetOutage(): void {
        rmSync(this.file("outage"), { force: true });
    }

    /** Names of the files in a folder of the simulation. */
    list(folder: string): string[] {
        return readdirSync(this.file(folder)).sort();
    }

    /** A file of the simulation; empty if it is missing. */
    read(path: string): string {
        return existsSync(this.file(path)) ? readFileSync(this.file(path), "utf8").trim() : "";
    }

    save(hosts = Object.keys(this.sandbox.hosts)): State {
        return Object.fromEntries([...hosts, "cluster"].map((name) => [name, readTree(join(this.sandbox.path, name))]));
    }

    restore(state: State): void {
        for (const [name, tree] of Object.entries(state)) {
            writeTree(join(this.sandbox.path, name), tree);
        }
    }

    /** Paths that differ, for example "m1/etc/kubernetes/admin.conf". A restart changes a file below "cluster". */
    changes(from: State, to = this.save()): string[] {
        return Object.keys(to)
            .flatMap((name) => changedPaths(from[name], to[name]))
            .map((path) => relative(this.sandbox.path, path))
            .filter((path) => !bookkeeping.test(path));
    }

    private optionsOn(host: string, variables = {}) {
        const env = { ...this.sandbox.environment(host), CLOCK_LAG: `${this.lag}`, ...variables };
        return { ...stepUser, cwd: this.host(host).path, env };
    }

    private file(path: string): string {
        return join(this.sandbox.path, "cluster", path);
    }
}
