import { strict as assert } from "node:assert";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { parse, stringify } from "yaml";
import type { Result } from "../../../cli/cis/report";
import type { Finding } from "../../../cli/findings";
import { clearInterruptedRun } from "../../../cli/stack/interruptedRun";
import { startedFor } from "../../../cli/stack/orphans";
import type { HostReport } from "../../../components/hostReport/checkReport";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { pulumiEnvironment } from "../../../toolchain/locate";
import { projectFolder } from "../../../toolchain/projectState";
import { installed, makeProject } from "./projects";

/** Configuration of a stack, as in its file. */
export interface StackConfig {
    cluster: ClusterConfig;
    masterCount?: number;
    /** Stored as a secret. */
    sshPrivateKey?: string;
    /** Additional secrets by path, for example "sudoPasswords.m1". */
    secrets?: Record<string, string>;
}

/** Options for runs without a user: no questions and no colors. */
const unattended = ["--yes", "--skip-preview", "--non-interactive", "--color", "never"];

/** Operation of a plan. Unchanged resources are not listed. */
export interface PlannedOperation {
    /** "create", "update", "delete", "replace" … */
    operation: string;
    type: string;
    name: string;
    /** Changed inputs of an update. */
    changed: string[];
}

/** Result of a run of the engine. */
export interface Run {
    status: number;
    /** stdout and stderr, as a user sees them. */
    output: string;
}

/**
 * A separate stack for a test: a copy of the program in a temporary folder, with its own backend and passphrase. It
 * runs with the real engine and plugins.
 */
export class TestStack {
    readonly passphrase = "a passphrase for tests";
    readonly folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-stack-"));
    /** Folder of the program's Pulumi.yaml and the stack's file. */
    readonly programFolder: string;
    /** Names that only this stack's engine resolves, with their addresses. */
    names: Record<string, string> = {};
    /** Folders with more programs for the engine, such as language hosts. */
    paths: string[] = [];
    /** More environment variables for the engine. */
    variables: NodeJS.ProcessEnv = {};
    private readonly settings: { backend: string; passphraseFile: string };

    /** @param program folder of the Pulumi program in a clone, or `installed` */
    constructor(
        public name: string,
        private readonly program = ".",
    ) {
        this.programFolder = makeProject(this.folder, program);
        mkdirSync(join(this.folder, "state"));
        mkdirSync(join(this.folder, "tmp"));
        writeFileSync(join(this.folder, "passphrase"), this.passphrase);
        this.settings = {
            backend: `file://${join(this.folder, "state")}`,
            passphraseFile: join(this.folder, "passphrase"),
        };
        this.pulumiOrThrow(["stack", "init"]);
    }

    configure({ cluster, masterCount, sshPrivateKey, secrets = {} }: StackConfig): void {
        const file = join(this.programFolder, `Pulumi.${this.name}.yaml`);
        // The engine stores the passphrase's salt in the same file.
        const { encryptionsalt } = existsSync(file) ? parse(readFileSync(file, "utf8")) : {};
        const config = {
            "kubeadm-ha:cluster": cluster,
            ...(masterCount === undefined ? {} : { "kubeadm-ha:masterCount": masterCount }),
        };
        writeFileSync(file, stringify({ encryptionsalt, config }));
        if (sshPrivateKey !== undefined) {
            this.pulumiOrThrow(["config", "set", "--secret", "sshPrivateKey"], sshPrivateKey);
        }
        for (const [path, secret] of Object.entries(secrets)) {
            this.pulumiOrThrow(["config", "set", "--secret", "--path", path], secret);
        }
    }

    /** Sets the configuration of a program with settings of its own, by their names without the project. */
    configureOwn(settings: Record<string, unknown>): void {
        const file = join(this.programFolder, `Pulumi.${this.name}.yaml`);
        const { encryptionsalt } = parse(readFileSync(file, "utf8"));
        writeFileSync(file, stringify({ encryptionsalt, config: settings }, { aliasDuplicateObjects: false }));
    }

    up(...options: string[]): Run {
        return this.pulumi(["up", ...unattended, ...options]);
    }

    /** Starts `pulumi up`. `hear` receives its output from stdout and stderr. */
    startUp(hear: (words: string) => void, ...options: string[]): ChildProcess {
        const [program, ...args] = this.engine(["up", ...unattended, ...options]);
        const engine = spawn(program, args, {
            cwd: this.programFolder,
            env: this.environment(),
            stdio: ["ignore", "pipe", "pipe"],
        });
        for (const stream of [engine.stdout, engine.stderr]) {
            stream.setEncoding("utf8").on("data", hear);
        }
        return engine;
    }

    /** Runs `pulumi up`. Calls `watch` with the complete output so far whenever there is more. */
    async upWatched(watch: (said: string) => void = () => {}, ...options: string[]): Promise<Run> {
        let output = "";
        const engine = this.startUp(
            (words) => {
                output += words;
                watch(output);
            },
            ...options,
        );
        const [status] = await once(engine, "close");
        return { status: status ?? 1, output };
    }

    /** Runs `npm run pulumi -- up`. */
    upAgain(): Run {
        const words = this.clearInterruptedRun();
        const { status, output } = this.up();
        return { status, output: words + output };
    }

    /** Runs `npm run recover -- --from MASTER` without questions. */
    recover(from: string): Run {
        const { status, stdout, stderr } = this.command("recover", "--from", from, "--yes");
        return { status, output: stdout + stderr };
    }

    /** Takes a snapshot of etcd on each master. Returns the newest name. */
    takeSnapshot(): string {
        const { status, stdout, stderr } = this.command("snapshot");
        assert.equal(status, 0, stderr);
        return /^\d{4}-\S+/m.exec(stdout)?.[0] ?? "";
    }

    /** Restores the newest snapshot in a temporary etcd. */
    testRestore(): Run {
        const { status, stdout, stderr } = this.command("snapshot", "--test");
        return { status, output: stdout + stderr };
    }

    /** Runs `npm run recover -- --snapshot NAME` without questions. */
    restore(snapshot: string): Run {
        const { status, stdout, stderr } = this.command("recover", "--snapshot", snapshot, "--yes");
        return { status, output: stdout + stderr };
    }

    /** Runs `npm run recover -- --all-lost` without questions. */
    forgetLostCluster(): Run {
        const { status, stdout, stderr } = this.command("recover", "--all-lost", "--yes");
        return { status, output: stdout + stderr };
    }

    /** Runs `npm run check -- --json`. */
    check(...names: string[]): { status: number; reports: (HostReport & { findings: Finding[] })[] } {
        const { status, stdout, stderr } = this.command("check", "--json", ...names);
        assert.match(stdout, /^\[/, stdout + stderr);
        return { status, reports: JSON.parse(stdout) };
    }

    /** Runs `npm run cis`. The results are only in its JSON. */
    cis(...options: string[]): { status: number; results: Result[] } {
        const { status, stdout } = this.command("cis", ...options);
        return { status, results: stdout.startsWith("{") ? JSON.parse(stdout).results : [] };
    }

    /** Runs `npm run status`. */
    status(...options: string[]): Run {
        const { status, stdout, stderr } = this.command("status", ...options);
        return { status, output: stdout + stderr };
    }

    /** Runs `npm run verify`. */
    verify(...options: string[]): Run {
        const { status, stdout, stderr } = this.command("verify", ...options);
        return { status, output: options.includes("--json") && stdout ? stdout : stdout + stderr };
    }

    /** Runs a script of package.json for this stack, and calls `act` once, when its output has these words. */
    async interrupted(name: string, args: string[], words: string, act: () => Promise<void>): Promise<Run> {
        const [program, ...rest] = this.script(name, args);
        const run = spawn(program, rest, { env: this.environment(), stdio: ["ignore", "pipe", "pipe"] });
        let output = "";
        let acted: Promise<void> | undefined;
        for (const stream of [run.stdout, run.stderr]) {
            stream.setEncoding("utf8").on("data", (more: string) => {
                output += more;
                if (output.includes(words)) {
                    acted ??= act();
                }
            });
        }
        const [status] = await once(run, "close");
        assert.ok(acted, `no "${words}" in:\n${output}`);
        await acted;
        return { status: status ?? 1, output };
    }

    /** Runs a command of kubeadm-ha for this stack. */
    command(name: string, ...args: string[]) {
        const [program, ...rest] = this.script(name, args);
        const run = spawnSync(program, rest, { env: this.environment(), encoding: "utf8" });
        return { ...run, status: run.status ?? 1 };
    }

    /** Like `command`, while this process goes on. */
    commandWatched(name: string, ...args: string[]): Promise<Run> {
        return this.interrupted(name, args, "", async () => {});
    }

    /** Command line of a script of package.json for this stack. */
    private script(name: string, args: string[]): string[] {
        const command =
            this.program === installed
                ? [join(this.folder, "node_modules/.bin/kubeadm-ha")]
                : [join(projectFolder, "node_modules/.bin/tsx"), join(projectFolder, "toolchain/cli.ts")];
        return [...command, name, "--stack", this.name, "--cwd", this.programFolder, ...args];
    }

    /** Cleans up after a killed engine, as `npm run pulumi` does before a run. Returns the messages. */
    clearInterruptedRun(): string {
        let words = "";
        clearInterruptedRun(["up", "--stack", this.name], this.environment(), this.programFolder, (line) => {
            words += `${line}\n`;
        });
        return words;
    }

    upOrThrow(...options: string[]): Run {
        return this.pulumiOrThrow(["up", ...unattended, ...options]);
    }

    destroyOrThrow(): Run {
        return this.pulumiOrThrow(["destroy", "--run-program", ...unattended]);
    }

    /** Runs `pulumi stack rename`. */
    rename(name: string): void {
        this.pulumiOrThrow(["stack", "rename", name]);
        this.name = name;
    }

    /** Operations that `pulumi up` would run. */
    plan(): PlannedOperation[] {
        return operationsOf(this.planFile());
    }

    /** Plan in the engine's format: the JSON of `pulumi preview --json`. */
    planFile(...options: string[]): string {
        return this.pulumiOrThrow(["preview", "--json", "--non-interactive", ...options]).output;
    }

    /** Plan as a user reads it: the text of `pulumi preview --diff`. */
    planAsDiff(): string {
        return this.pulumiOrThrow(["preview", "--diff", "--non-interactive", "--color", "never"]).output;
    }

    output(name: string): string {
        return this.pulumiOrThrow(["stack", "output", name, "--show-secrets"]).output.trimEnd();
    }

    /** State as JSON, from `pulumi stack export`. */
    export(...options: string[]): string {
        return this.pulumiOrThrow(["stack", "export", ...options]).output;
    }

    /** Replaces the state in the backend. */
    import(state: string): void {
        this.pulumiOrThrow(["stack", "import"], state);
    }

    /** File with the state in the backend. Its secrets are encrypted. */
    stateFile(): string {
        const { name: project } = parse(readFileSync(join(this.programFolder, "Pulumi.yaml"), "utf8"));
        return readFileSync(join(this.folder, "state", ".pulumi", "stacks", project, `${this.name}.json`), "utf8");
    }

    /** All files in the backend. */
    stateFiles(): string[] {
        return readdirSync(join(this.folder, "state"), { recursive: true, withFileTypes: true })
            .filter((entry) => entry.isFile())
            .map((entry) => join(entry.parentPath, entry.name));
    }

    remove(): void {
        rmSync(this.folder, { recursive: true, force: true });
    }

    pulumi(args: string[], input?: string): Run {
        const [program, ...words] = this.engine(args);
        const { status, stdout, stderr, error } = spawnSync(program, words, {
            cwd: this.programFolder,
            env: this.environment(args[0] === "preview"),
            input: input ?? "",
            encoding: "utf8",
            maxBuffer: 1 << 28,
        });
        if (error) {
            throw error;
        }
        const isData = status === 0 && (args.includes("--json") || args[0] === "stack");
        return { status: status ?? 1, output: isData ? stdout : stdout + stderr };
    }

    /** The engine's command. If the stack has names, it runs with a different /etc/hosts. */
    private engine(args: string[]): string[] {
        const command = ["pulumi", ...args, "--stack", this.name];
        const names = Object.entries(this.names);
        if (names.length === 0) {
            return command;
        }
        const hosts = join(this.folder, "etc-hosts");
        writeFileSync(hosts, `127.0.0.1 localhost\n${names.map(([name, address]) => `${address} ${name}\n`).join("")}`);
        return ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts, ...command];
    }

    /** Environment variables for the engine. */
    environment(preview = false): NodeJS.ProcessEnv {
        const environment = pulumiEnvironment({ ...this.settings, preview });
        return {
            ...environment,
            PATH: [...this.paths, environment.PATH].join(delimiter),
            // The Kubernetes plugin leaves kubeconfigs there.
            TMPDIR: join(this.folder, "tmp"),
            [startedFor]: this.programFolder,
            ...this.variables,
        };
    }

    pulumiOrThrow(args: string[], input?: string): Run {
        const run = this.pulumi(args, input);
        if (run.status !== 0) {
            throw new Error(`pulumi ${args.join(" ")} ended with status ${run.status}:\n${run.output}`);
        }
        return run;
    }
}

interface PlannedStep {
    op: string;
    urn: string;
    diffReasons?: string[];
}

/** Operations of a plan in the engine's JSON format. */
export function operationsOf(planFile: string): PlannedOperation[] {
    const { steps } = JSON.parse(planFile) as { steps: PlannedStep[] };
    return steps.filter(({ op }) => op !== "same" && op !== "refresh").map(operationOf);
}

function operationOf({ op, urn, diffReasons }: PlannedStep): PlannedOperation {
    const [, , types, name] = urn.split("::");
    return { operation: op, type: types.split("$").pop() as string, name, changed: diffReasons ?? [] };
}
