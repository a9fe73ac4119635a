import * as pulumi from "@pulumi/pulumi";
import { type DeliveredFile, listFile, stepInput } from "../hostFiles/delivery";
import { secretIfAny, withSecretsMarked } from "../pulumi/keepSecret";
import { holdResource, resourceName, stepResource } from "../pulumi/resourceNames";
import { type HostStepName, hostSteps, type StepName, steps } from "../pulumi/steps";
import type { ConnectionArgs } from "./connection";
import { allScripts, hostScripts, runStep, unpackAndRun } from "./hostScripts";
import type { HostStep } from "./hostStep";
import { ReleasedHostMethods, type StepCall } from "./releasedHostMethods";
import type { SshAccess } from "./sshAccess";
import { pluginRunner, type StepArgs, type StepRunner } from "./stepRunner";
import { asRoot, type Elevation, stdinFor } from "./sudo";

export type { FirstStepOptions, LastStepOptions, OnceOptions, StepOptions } from "./releasedHostMethods";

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
    deleteArgs?: (string | number)[];
    deleteFiles?: pulumi.Input<DeliveredFile[]>;
    /** The host that the resource is named after. Default: the one that runs it. */
    about?: string;
    /** For a row with `suffix`. */
    suffix?: string | number;
    /** Whether `update` also runs when the resource is created. */
    updatesOnCreate?: boolean;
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
    /** Whether `recover --state` has taken the cluster into this stack. Default: no. */
    isRecovered?: boolean;
    /** Scripts that the host needs. Default: all. */
    scripts?: string[];
    /** Number of times that changes by hand were undone. Default: none */
    repairs?: pulumi.Output<number>;
    /** Number of times that the host has got a new disk. With each one, its steps run again. Default: none */
    rebuilds?: pulumi.Output<number>;
    /** Whether previews name the changed files, but do not show their text. Then the state is smaller. Default: no. */
    brief?: boolean;
}

/**
 * A host on which steps run. This class decides about the connection, sudo and how files get to the host. A step checks
 * first, changes only what is needed, and can run again at any time.
 */
export class Host extends ReleasedHostMethods {
    readonly runner: StepRunner;
    private readonly elevation: Elevation;
    /** Stdin of a step without files. The steps share it, because Outputs are most of a large cluster's memory. */
    private readonly noFiles: pulumi.Output<string>;
    private joined?: HostStep;

    constructor(
        readonly name: string,
        private readonly args: HostArgs,
    ) {
        super();
        this.runner = args.runner ?? pluginRunner;
        this.elevation = args.access.elevation(name);
        this.noFiles = this.stdinOf([]);
    }

    /** Registers the resource of a step, and its hold if it has a delete. */
    register(name: StepName, inputs: StepInputs, opts: pulumi.CustomResourceOptions): HostStep {
        const step = steps[name];
        const others = { join: this.joined, cluster: this.args.wholeCluster };
        const deletedWith = step.deletedWith && others[step.deletedWith];
        const resource = this.add(this.resourceOf(name, inputs), this.callOf(name, inputs), { deletedWith, ...opts });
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

    resourceName(step: string): string {
        return resourceName(this.args.cluster, this.name, step);
    }

    /** Adds a file that changes if changes by hand were found on this host. So the step runs again, and undoes them. */
    withRepairs(files: pulumi.Input<DeliveredFile[]>): pulumi.Output<DeliveredFile[]> {
        return pulumi
            .all([files, this.args.repairs])
            .apply(([known, repairs]) => (repairs ? [...known, listFile("repairs", [`${repairs}`])] : known));
    }

    private callOf(name: StepName, inputs: StepInputs): StepCall {
        const step = steps[name];
        const { cluster, isRecovered, scripts } = this.args;
        const { args = [], deleteArgs = [], files, deleteFiles, updatesOnCreate } = inputs;
        const followsDrift = name in hostSteps && (step.update || step.delete) && !step.ignoresDrift;
        const hold = step.delete && holdResource(cluster, this.name, this.resourceOf(name, inputs), step.hold);
        return {
            create: step.create && [step.create, ...args].join(" "),
            update: step.update && [step.update, ...args].join(" "),
            delete: step.delete && [step.delete, ...deleteArgs].join(" "),
            deletesFailed: step.deletesFailed,
            joins: step.joins,
            updatesOnCreate: updatesOnCreate || (isRecovered && step.runsAfterRecovery),
            files: followsDrift ? this.withRepairs(files ?? []) : files,
            deleteFiles,
            scripts: step.deliversScripts ? (scripts ?? allScripts()) : undefined,
            // Nodes and etcd members have the same hold against leaving.
            hold: hold ? { resource: hold, script: step.hold === "leave-hold" ? "leave" : undefined } : undefined,
        };
    }

    protected add(resource: string, call: StepCall, opts: pulumi.CustomResourceOptions): HostStep {
        const step = this.runner(resource, this.runnerArgs(call), opts);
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

    protected runnerArgs(call: StepCall): StepArgs {
        const { create, update, delete: last, deletesFailed, joins, files, deleteFiles, scripts } = call;
        const command = (script: string | undefined, start = scripts ? unpackAndRun : runStep): string | undefined =>
            script && asRoot(start(script), this.elevation);
        const stdin = files ? this.stdinOf(files) : this.noFiles;
        const isRepeatable = create !== undefined && update !== undefined;
        return this.withLogin({
            create: command(call.updatesOnCreate ? update : create),
            ...(joins ? { update: hasJoined, once: true } : { update: command(update) }),
            delete: command(last, runStep),
            deletesFailed,
            stdin: scripts ? withScripts(scripts, stdin) : stdin,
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
    return pulumi.all([hostScripts(scripts), secretIfAny(stdin)]).apply(([archive, rest]) => `${archive}\n${rest}`);
}
