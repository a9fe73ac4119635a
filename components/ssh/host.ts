import * as pulumi from "@pulumi/pulumi";
import { type DeliveredFile, listFile, stepInput } from "../hostFiles/delivery";
import { hideField } from "../pulumi/hideFields";
import { secretIfAny, withSecretsMarked } from "../pulumi/keepSecret";
import { holdResource, stepResource } from "../pulumi/resourceNames";
import { type HostStepName, hostSteps, type Step, type StepName, steps } from "../pulumi/steps";
import type { ConnectionArgs } from "./connection";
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
    deleteArgs?: (string | number)[];
    deleteFiles?: pulumi.Input<DeliveredFile[]>;
    /** The host that the resource is named after. Default: the one that runs it. */
    about?: string;
    /** For a row with `suffix`. */
    suffix?: string | number;
}

/** A row of the table of steps, with the arguments after its scripts' names, and with what they get on stdin. */
interface StepCall extends Pick<Step, "create" | "update" | "delete" | "deletesFailed" | "joins"> {
    updatesOnCreate?: Promise<boolean>;
    files?: pulumi.Input<DeliveredFile[]>;
    deleteFiles?: pulumi.Input<DeliveredFile[]>;
    /** Those that it delivers. */
    scripts?: string[];
    /** Full name of the hold for `delete`, and the script that it holds back. */
    hold?: { resource: string; script?: string };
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
    /** Resource that is deleted only with the whole cluster. Default: none */
    wholeCluster?: pulumi.Resource;
    /** What has existed before this run. Default: nothing. */
    existing?: Promise<Existing>;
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
    private joined?: HostStep;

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

    /** Registers the resource of a step, and its hold if it has a delete. */
    register(name: StepName, inputs: StepInputs, opts: pulumi.CustomResourceOptions): HostStep {
        const step = steps[name];
        const others = { join: this.joined, cluster: this.args.wholeCluster };
        const deletedWith = step.deletedWith && others[step.deletedWith];
        const { planned } = this.args;
        // All other steps follow a host's first one.
        const dependsOn = step.deliversScripts && planned?.mayBegin.then(() => opts.dependsOn ?? []);
        const call = this.callOf(name, inputs);
        const args = this.runnerArgs(call);
        const options = { deletedWith, ...opts, ...(dependsOn && { dependsOn }) } as pulumi.CustomResourceOptions;
        const resource = this.add(this.resourceOf(name, inputs), call, options, this.marked(args, call, inputs));
        planned?.add({
            host: this.name,
            step: name,
            name: stepResource(inputs.about ?? this.name, name, inputs.suffix),
            resource,
            parent: opts.parent,
            args: (reportOf) =>
                inputs.reported || this.args.rebuilds ? this.predictedArgs(name, inputs, reportOf) : args,
        });
        if (step.joins) {
            this.joined = resource;
        }
        return resource;
    }

    /** The runner's arguments, for a step whose host is not known when it is registered (components/nodes/initHost.ts). */
    argsOf(name: StepName, inputs: StepInputs): StepArgs {
        return this.runnerArgs(this.callOf(name, inputs));
    }

    /** Registers a step without a script. Its command changes nothing, and runs as the login user whenever it changes. */
    ask(name: HostStepName, command: pulumi.Input<string>, opts: pulumi.CustomResourceOptions): void {
        this.runner(this.resourceOf(name), this.withLogin({ create: command, update: command, atomic: true }), opts);
    }

    /** The same host, for steps that try to log in for at least this long. */
    awaitedFor(seconds: number): Host {
        const { access } = this.args;
        // Both runners pause 5 s between two attempts, but less after the first ten.
        const dialErrorLimit = 10 + Math.ceil(seconds / 5);
        // The bastion may be the host that reboots.
        const patient = ({ proxy, ...to }: ConnectionArgs): ConnectionArgs => ({
            ...to,
            dialErrorLimit,
            ...(proxy && { proxy: patient(proxy as ConnectionArgs) }),
        });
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
        const { cluster, existing, scripts } = this.args;
        const { args = [], deleteArgs = [], reported, deleteFiles } = inputs;
        const isRunning = ({ isInitialized, joined }: Existing): boolean =>
            name in hostSteps ? joined.has(this.name) : isInitialized;
        const later = reported && pulumi.output(reportOf(reported.by)).apply((report) => reported.files(report ?? ""));
        const files = later ? pulumi.all([inputs.files ?? [], later]).apply((all) => all.flat()) : inputs.files;
        const hold = step.delete && holdResource(cluster, this.name, this.resourceOf(name, inputs), step.hold);
        return {
            create: step.create && [step.create, ...args].join(" "),
            update: step.update && [step.update, ...args].join(" "),
            delete: step.delete && [step.delete, ...deleteArgs].join(" "),
            deletesFailed: step.deletesFailed,
            joins: step.joins,
            updatesOnCreate: step.update && !step.create ? existing?.then(isRunning) : undefined,
            files,
            deleteFiles,
            scripts: step.deliversScripts ? (scripts ?? allScripts()) : undefined,
            // Nodes and etcd members have the same hold against leaving.
            hold: hold ? { resource: hold, script: step.hold === "leave-hold" ? "leave" : undefined } : undefined,
        };
    }

    private add(resource: string, call: StepCall, opts: pulumi.CustomResourceOptions, ofStep: StepArgs): HostStep {
        const step = this.runner(resource, ofStep, opts);
        if (call.hold) {
            const { parent, deletedWith, retainOnDelete } = opts;
            const subject = `${this.name} ${call.hold.script ?? call.delete}`;
            const hold = `hold ${subject}`;
            const args = this.runnerArgs({ create: hold, update: hold, delete: `release ${subject}` });
            this.runner(
                call.hold.resource,
                { ...args, deletesFailed: true, atomic: true },
                // Pulumi releases the hold before it deletes the step. A replaced hold is in force again before Pulumi deletes
                // the other replaced resources, at the end of the run.
                { parent, deletedWith, retainOnDelete, dependsOn: step, deleteBeforeReplace: true },
            );
        }
        return step;
    }

    private runnerArgs(call: StepCall): StepArgs {
        const {
            create,
            update,
            delete: last,
            deletesFailed,
            joins,
            files,
            deleteFiles,
            scripts,
            updatesOnCreate,
        } = call;
        const command = (
            script: string | undefined,
            start = scripts ? runAfterFirstLine : runStep,
        ): string | undefined => script && asRoot(start(script), this.elevation);
        const stdin = files ? this.stdinOf(files) : this.noFiles;
        const isRepeatable = create !== undefined && update !== undefined;
        return this.withLogin({
            create: command(create),
            ...(updatesOnCreate && {
                lateCreate: updatesOnCreate.then((isSo) => (isSo ? command(update) : undefined)),
            }),
            ...(joins ? { update: hasJoined, once: true } : { update: command(update) }),
            delete: command(last, runStep),
            deletesFailed,
            stdin: scripts ? withScripts(scripts, stdin) : stdin,
            ...(scripts &&
                create && {
                    first: { script: create.split(" ")[0], elevation: this.elevation, isBooting: this.args.isBooting },
                }),
            ...((last || isRepeatable) && { lastStdin: deleteFiles ? this.stdinOf(deleteFiles) : this.noFiles }),
        });
    }

    private stdinOf(files: pulumi.Input<DeliveredFile[]>): pulumi.Output<string> {
        const stdin = pulumi
            .all([this.args.clusterId, files, this.args.rebuilds])
            .apply(([id, known, rebuilds]) =>
                stepInput(id, rebuilds ? [...known, listFile("rebuilds", [`${rebuilds}`])] : known),
            );
        return secretIfAny(stdin, /^cluster\.(?!containerd\b)/);
    }

    /** Adds the host's connection, and what sudo reads from stdin. */
    private withLogin({ stdin = "", lastStdin, ...commands }: Omit<StepArgs, "connection" | "brief">): StepArgs {
        return {
            ...commands,
            stdin: stdinFor(stdin, this.elevation),
            ...(lastStdin !== undefined && { lastStdin: stdinFor(lastStdin, this.elevation) }),
            brief: this.args.brief,
            connection: withSecretsMarked(this.args.access.connection(this.name)),
        };
    }
}

function withScripts(scripts: string[], stdin: pulumi.Output<string>): pulumi.Output<string> {
    // Only first steps get containerd's settings. So with a registry's password, previews still show the other files.
    return pulumi
        .all([hostScripts(scripts), secretIfAny(stdin)])
        .apply(([archive, rest]) => `${installScripts}\n${archive}\n${rest}`);
}
