import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { fullPath } from "../../config/files/readText";
import { type DeliveredFile, listFile, stepInput } from "../hostFiles/delivery";
import { hideField } from "../pulumi/hideFields";
import { secretIfAny, withSecretsMarked } from "../pulumi/keepSecret";
import { stepResource } from "../pulumi/resourceNames";
import {
    type HostStepName,
    hostSteps,
    type Role,
    type Step,
    type StepName,
    steps,
    type UndoneStepName,
} from "../pulumi/steps";
import type { Attempt } from "../state/hostRecord";
import type { NewAttempt, NewRecord, Records } from "../state/records";
import { nextAttempt } from "./attempt";
import { type ConnectionArgs, mapHops } from "./connection";
import { allScripts, hostScripts, installScripts, runAfterFirstLine, runStep } from "./hostScripts";
import type { HostStep } from "./hostStep";
import type { PlannedSteps } from "./plannedSteps";
import type { SshAccess } from "./sshAccess";
import { pluginRunner, type StepArgs, type StepRunner } from "./stepRunner";
import { asRoot, type Elevation, stdinFor } from "./sudo";

/** Update command of a join, which runs once. It fails if the host has not joined, and otherwise changes nothing. */
const hasJoined =
    `sh -c '[ -e /var/lib/kubeadm-ha/joined ] || { echo "This host has not joined the cluster: it was reinstalled, or its name belongs to a different host. ` +
    `If it was reinstalled, set lost: true, run pulumi up, remove lost: true, and run it again. If the name belongs to a host that runs, restore its address, remove the entry, run pulumi up, and add it again." >&2; exit 1; }'`;

/** What a step gets, in addition to its row in the table (components/pulumi/steps.ts). */
export interface StepInputs {
    /** Arguments of the scripts `create` and `update`. */
    args?: (string | number)[];
    /** Their stdin. Secrets reach a host in no other way. */
    files?: pulumi.Input<DeliveredFile[]>;
    /** Further files, from the stdout of an earlier step on this host. */
    reported?: { by: HostStep; files(report: string): pulumi.Input<DeliveredFile[]> };
    /** Whether the next run must repeat the step. The promise may wait for earlier steps: `planned` ignores it. Default: no. */
    isProvisional?: Promise<boolean>;
    /** For a row with `undo`: the arguments of that script, and whether it must not run. */
    undo?: Pick<NewRecord, "args" | "lost">;
    /** The host that the resource is named after. Default: the one that runs it. */
    about?: string;
    /** For a row with `suffix`. */
    suffix?: string | number;
}

/** A row of the table of steps, with the arguments after its scripts' names, and with what they get on stdin. */
interface StepCall extends Pick<Step, "create" | "update" | "delete" | "joins"> {
    updatesOnCreate?: boolean;
    files?: pulumi.Input<DeliveredFile[]>;
    /** Those that it delivers. */
    scripts?: string[];
}

export interface Existing {
    isInitialized: boolean;
    /** Names of hosts. */
    joined: Set<string>;
}

export interface HostArgs {
    /** Name of the cluster, with which the names of all resources begin. */
    cluster: string;
    access: Pick<SshAccess, "connection" | "elevation">;
    /** Default: this project's plugin. */
    runner?: StepRunner;
    /** The cluster that the steps are for: a host with a different id refuses them. Default: none, and no host refuses. */
    clusterId?: pulumi.Output<string>;
    /** Gets the records of the host and its steps. Default: it has none. */
    records?: Records;
    /** How often the host has been configured again after `lost: true`. With each time, its steps run again. Default: never */
    returns?: number;
    /** What has existed before this run. Default: nothing. */
    existing?: Existing;
    /** Scripts that the host needs. Default: all. */
    scripts?: string[];
    /** Number of times that the host has got a new disk. With each one, its steps run again. Default: none */
    rebuilds?: pulumi.Output<number>;
    /** The same number. `rebuilds` also waits until the machine is ready for its steps. */
    plannedRebuilds?: pulumi.Output<number>;
    /** Whether its machine is new or changed. Default: no. */
    isBooting?: Promise<boolean>;
    /** Gets each step, and holds the first one back. Default: none */
    planned?: PlannedSteps;
    /** Whether previews name the changed files, but do not show their text. Then the state is smaller. Default: no. */
    brief?: boolean;
}

/**
 * A host on which steps run. This class decides about the connection, sudo and how files get to the host. A step checks
 * first, changes only what is needed, and can run again at any time.
 */
export class Host {
    readonly runner: StepRunner;
    private readonly elevation: Elevation;
    /** Stdin of a step without files. The steps share it, because Outputs are most of a large cluster's memory. */
    private readonly noFiles: pulumi.Output<string>;
    private saved?: { role: Role; record: pulumi.Stash };

    constructor(
        readonly name: string,
        private readonly args: HostArgs,
    ) {
        this.runner = args.runner ?? pluginRunner;
        this.elevation = args.access.elevation(name);
        this.noFiles = this.stdinOf([]);
        // A program may export a node's `host`, and these have passwords.
        hideField(this, "args");
        hideField(this, "elevation");
    }

    /** Saves the host's record. Its steps follow that, and when it is deleted, the host leaves. */
    record(role: Role, opts: pulumi.CustomResourceOptions): pulumi.Stash | undefined {
        const record = this.addRecord({ role, returns: this.args.returns }, opts);
        this.saved = record && { role, record };
        return record;
    }

    /** Saves the record of a step that must be undone when it goes, even if it has failed. */
    recordStep(
        step: UndoneStepName,
        { suffix, undo }: StepInputs,
        opts: pulumi.CustomResourceOptions,
    ): pulumi.Stash | undefined {
        const { role, record } = this.saved ?? {};
        // Nodes wait for the records of load balancers, which therefore wait for no step.
        const after = role === "load-balancer" ? { parent: opts.parent } : opts;
        const options = pulumi.mergeOptions(after, { dependsOn: record });
        return role && this.addRecord({ role, step, suffix: suffix?.toString(), ...undo }, options);
    }

    /** Registers the resource of a step. */
    register(name: StepName, inputs: StepInputs, opts: pulumi.CustomResourceOptions): HostStep {
        const step = steps[name];
        const { planned } = this.args;
        const record = step.undo
            ? this.recordStep(name as UndoneStepName, inputs, opts)
            : step.deliversScripts && this.saved?.record;
        const call = this.callOf(name, inputs);
        const args = this.runnerArgs(call);
        // All other steps follow a host's first one, and that follows its record.
        const options = record ? pulumi.mergeOptions(opts, { dependsOn: record }) : opts;
        const own = stepResource(inputs.about ?? this.name, name, inputs.suffix);
        const predicted = (reportOf: (step: HostStep) => string): StepArgs =>
            inputs.reported || this.args.rebuilds ? this.predictedArgs(name, inputs, reportOf) : args;
        // The record is saved before the host's first step, so it cannot have what other steps report.
        const next = (last?: Attempt): NewAttempt =>
            nextAttempt(
                predicted(() => ""),
                last,
            );
        const attempt = step.update ? this.args.records?.addAttempt(this.name, own, next) : undefined;
        const resource = this.runner(
            this.resourceOf(name, inputs),
            { ...this.marked(args, call, inputs), attempt },
            options,
        );
        planned?.add({
            host: this.name,
            step: name,
            name: own,
            resource,
            parent: opts.parent,
            args: predicted,
        });
        return resource;
    }

    /** The runner's arguments, for a step whose host is not known when it is registered (components/nodes/initHost.ts). */
    argsOf(name: StepName, inputs: StepInputs): StepArgs {
        return this.runnerArgs(this.callOf(name, inputs));
    }

    /** Registers a step without a script. Its command changes nothing, and runs as the login user whenever it changes. */
    ask(name: HostStepName, command: pulumi.Input<string>, opts: pulumi.CustomResourceOptions): void {
        this.runner(this.resourceOf(name), this.withLogin({ create: command, update: command }), opts);
    }

    /** The same host, for steps that try to log in for at least this long. */
    awaitedFor(seconds: number): Host {
        const { access } = this.args;
        // Both runners pause 5 s between two attempts, but less after the first ten.
        const dialErrorLimit = 10 + Math.ceil(seconds / 5);
        // The bastion may be the host that reboots.
        const patient = (to: ConnectionArgs): ConnectionArgs => mapHops(to, (hop) => ({ ...hop, dialErrorLimit }));
        return new Host(this.name, {
            ...this.args,
            access: { connection: (name) => patient(access.connection(name)), elevation: () => this.elevation },
        });
    }

    /** The full name of a step's resource. */
    resourceOf(name: StepName, { about = this.name, suffix }: StepInputs = {}): string {
        return `${this.args.cluster}-${stepResource(about, name, suffix)}`;
    }

    /** A provisional step gets a file that no script reads. Without that file, its inputs differ, and it runs again. */
    private marked(args: StepArgs, call: StepCall, { isProvisional }: StepInputs): StepArgs {
        const withMark = (): StepArgs => {
            const files = pulumi.output(call.files ?? []).apply((known) => [...known, listFile("provisional", [])]);
            return this.runnerArgs({ ...call, files });
        };
        const stdin = isProvisional?.then((isSo) => (isSo ? withMark() : args).stdin ?? "");
        return stdin ? { ...args, stdin: pulumi.output(stdin) } : args;
    }

    private predictedArgs(name: StepName, inputs: StepInputs, reportOf: (step: HostStep) => string): StepArgs {
        const predicted = new Host(this.name, { ...this.args, rebuilds: this.args.plannedRebuilds });
        return predicted.runnerArgs(predicted.callOf(name, inputs, reportOf));
    }

    private callOf(
        name: StepName,
        inputs: StepInputs,
        reportOf = ({ stdout }: HostStep): pulumi.Input<string> => stdout,
    ): StepCall {
        const step = steps[name];
        const { existing, scripts } = this.args;
        const { args = [], reported } = inputs;
        const isRunning = ({ isInitialized, joined }: Existing): boolean =>
            name in hostSteps ? joined.has(this.name) : isInitialized;
        const later = reported && pulumi.output(reportOf(reported.by)).apply((report) => reported.files(report ?? ""));
        const files = later ? pulumi.all([inputs.files ?? [], later]).apply((all) => all.flat()) : inputs.files;
        return {
            create: step.create && [step.create, ...args].join(" "),
            update: step.update && [step.update, ...args].join(" "),
            delete: step.delete,
            joins: step.joins,
            updatesOnCreate: step.update && !step.create ? existing && isRunning(existing) : undefined,
            files,
            scripts: step.deliversScripts ? (scripts ?? allScripts()) : undefined,
        };
    }

    private addRecord(own: Omit<NewRecord, "host">, opts: pulumi.CustomResourceOptions): pulumi.Stash | undefined {
        const { records, clusterId, rebuilds, access } = this.args;
        // Until a new disk is accepted, the former machine can still leave with the former login.
        const cluster = pulumi.all([clusterId, rebuilds]).apply(([id]) => id);
        const login = pulumi.secret({ connection: access.connection(this.name), elevation: this.elevation });
        return records?.add({ cluster, host: this.name, ...own, login }, opts);
    }

    private runnerArgs({ create, update, delete: last, joins, files, scripts, updatesOnCreate }: StepCall): StepArgs {
        const command = (
            script: string | undefined,
            start = scripts ? runAfterFirstLine : runStep,
        ): string | undefined => script && asRoot(start(script), this.elevation);
        const stdin = files ? this.stdinOf(files) : this.noFiles;
        return this.withLogin({
            create: command(updatesOnCreate ? update : create),
            ...(updatesOnCreate !== undefined && { createFollowsState: true }),
            ...(joins ? { update: hasJoined, once: true } : { update: command(update) }),
            delete: command(last, runStep),
            stdin: scripts ? withScripts(scripts, stdin) : stdin,
            ...(scripts &&
                create && {
                    first: { script: create.split(" ")[0], elevation: this.elevation, isBooting: this.args.isBooting },
                }),
        });
    }

    private stdinOf(files: pulumi.Input<DeliveredFile[]>): pulumi.Output<string> {
        const { clusterId, rebuilds, returns } = this.args;
        const counter = (name: string, count?: number): DeliveredFile[] =>
            count ? [listFile(name, [`${count}`])] : [];
        const stdin = pulumi
            .all([clusterId, files, rebuilds])
            .apply(([id, known, disks]) =>
                stepInput(id, [...known, ...counter("rebuilds", disks), ...counter("returns", returns)]),
            );
        return secretIfAny(stdin, /^cluster\.(?!containerd\b)/);
    }

    /** Adds the host's connection, and what sudo reads from stdin. */
    private withLogin({ stdin = "", ...commands }: Omit<StepArgs, "connection" | "brief">): StepArgs {
        const to = this.args.access.connection(this.name);
        // The plugin of an inline program runs in another folder. Only a step with a delete keeps these paths in the state.
        const withFullPath = (hop: ConnectionArgs): ConnectionArgs =>
            hop.privateKeyFile ? { ...hop, privateKeyFile: resolve(fullPath(hop.privateKeyFile)) } : hop;
        return {
            ...commands,
            stdin: stdinFor(stdin, this.elevation),
            brief: this.args.brief,
            connection: withSecretsMarked(commands.delete ? to : mapHops(to, withFullPath)),
        };
    }
}

function withScripts(scripts: string[], stdin: pulumi.Output<string>): pulumi.Output<string> {
    // Only first steps get containerd's settings. So with a registry's password, previews still show the other files.
    return pulumi
        .all([hostScripts(scripts), secretIfAny(stdin)])
        .apply(([archive, rest]) => `${installScripts}\n${archive}\n${rest}`);
}
