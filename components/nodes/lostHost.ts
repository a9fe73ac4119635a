import * as pulumi from "@pulumi/pulumi";
import type { LostHostPlan } from "../../config/clusterPlan";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { DeliveredFile } from "../hostFiles/delivery";
import { shellSettings } from "../hostFiles/hostSettings";
import { Bookkeeping } from "../pulumi/bookkeeping";
import { componentTypes } from "../pulumi/nodeTypes";
import { holdResource, resourceName, stepResource } from "../pulumi/resourceNames";
import { deletesOn, type HostStepName, type Role, steps } from "../pulumi/steps";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import { pluginRunner, type StepRunner } from "../ssh/stepRunner";
import type { ClusterContext, ClusterStepArgs } from "./clusterContext";
import { NodeComponent } from "./nodeComponent";
import type { WorkerArgs } from "./worker";

type Repetition = Pick<ClusterContext, "planned" | "repeatedRemovals">;

export interface LostHostArgs extends Repetition {
    cluster: string;
    host: LostHostPlan;
    /** The healthy host that removes the lost one. */
    survivor: Host;
    /** The step that removes it. */
    step: "forget" | "forget-etcd";
    /** Files that the step needs, in addition to the host's name. */
    files: pulumi.Input<DeliveredFile[]>;
    after: pulumi.Input<pulumi.Resource>[];
}

/**
 * A host that is marked as lost. A healthy host removes its etcd member and its Node; nothing connects to the lost
 * host. The resources whose delete would run there lose their commands, so that no update or delete connects to it.
 */
export class LostHost {
    /** Whether the host's identity is revoked, because somebody else may control the host. */
    readonly revoked: boolean;
    /** The step that removes the host from the cluster. */
    readonly forgotten: HostStep;
    private readonly forget: (step: HostStepName, after: pulumi.Input<pulumi.Resource>[]) => HostStep;

    constructor(args: LostHostArgs, opts: pulumi.ComponentResourceOptions) {
        const { cluster, host, survivor, step, files, after, planned, repeatedRemovals } = args;
        this.revoked = host.revoked;
        const parent = new NodeComponent(componentTypes[host.role], `${cluster}-${host.name}`, opts);
        const repetitions = pulumi.output(repeatedRemovals?.(host) ?? 0);
        // Only the steps' `delete` commands show that the host has returned. So the count is saved before they are dropped.
        const saved = repetitions.apply((input) =>
            input > 0 ? [new Bookkeeping(resourceName(cluster, host.name, "removals"), { input }, { parent })] : [],
        );
        keepStepsOfLostHost(
            { cluster, host: host.name, role: host.role, runner: survivor.runner },
            { parent, dependsOn: saved },
        );
        const settings = {
            LOST_NODE: host.name,
            LOST_ADDRESS: nodeAddress(host) ?? "",
            ...(host.revoked ? { REVOKED: "yes" } : {}),
        };
        const whom = forgetFile(settings);
        const all = pulumi.output(files).apply((others) => [whom, ...others]);
        const inputs = { about: host.name, files: pulumi.secret(all) };
        this.forget = (name, earlier) => {
            const repeated = repetitions.apply((suffix) =>
                suffix ? survivor.register(name, { ...inputs, suffix }, { parent, dependsOn: earlier }) : undefined,
            );
            planned?.waitFor(repeated);
            // Whatever waits for the first removal waits for the repeated one, too.
            const dependsOn = repeated.apply((step) => (step ? [...earlier, step] : earlier));
            return survivor.register(name, inputs, { parent, dependsOn });
        };
        // Only workers can be revoked.
        this.forgotten = this.forget(host.revoked ? "revoke" : step, after);
    }

    /**
     * Removes a revoked host again. It could create its Node again until the API servers refused it.
     * @param refused steps after which all API servers refuse the host
     */
    forgetAgain(refused: pulumi.Resource[]): void {
        this.forget("revoke-again", [this.forgotten, ...refused]);
    }
}

export interface LostStepsArgs {
    cluster: string;
    host: string;
    role: Role;
    runner?: StepRunner;
    /** For the steps of which a host has several: their resources, without the cluster's name. */
    several?: Partial<Record<HostStepName, string[]>>;
}

/** Keeps each step and hold of a lost host whose delete would connect to it. @param opts the parent is the host's component */
export function keepStepsOfLostHost(
    { cluster, host, role, runner, several }: LostStepsArgs,
    opts: Pick<pulumi.CustomResourceOptions, "parent" | "dependsOn">,
): void {
    for (const name of deletesOn(role)) {
        const { hold, deletesFailed } = steps[name];
        for (const resource of (several?.[name] ?? [stepResource(host, name)]).map((end) => `${cluster}-${end}`)) {
            keepWithoutCommands(resource, host, { ...opts, deletesFailed }, runner);
            const held = holdResource(cluster, host, resource, hold);
            if (held) {
                keepWithoutCommands(held, host, opts, runner);
            }
        }
    }
}

/**
 * Keeps a resource whose delete would connect to a lost host, without its commands. So neither this update nor the removal
 * of the host's entry opens a connection.
 */
export function keepWithoutCommands(
    resource: string,
    host: string,
    { deletesFailed, ...opts }: pulumi.CustomResourceOptions & { deletesFailed?: boolean },
    runner: StepRunner = pluginRunner,
): void {
    runner(resource, { connection: { host }, deletesFailed }, { ...opts, retainOnDelete: true });
}

/** Removes the nodes that are marked as lost from the cluster. */
export function removeLostNodes(
    { plan, pki, by, after, ...context }: Omit<ClusterStepArgs, "on"> & Repetition & { by: ClusterStepArgs["on"] },
    opts: pulumi.ComponentResourceOptions,
): LostHost[] {
    const step = { ...context, survivor: by.host, step: "forget" as const, files: pki.administratorFiles };
    return plan.lost
        .filter(({ role }) => role !== "etcd")
        .map((host) => new LostHost({ ...step, host, after: [...after, by.prepared] }, opts));
}

/** Removes the revoked hosts among these again. @param refused steps after which all API servers refuse them */
export function removeRevokedAgain(lost: LostHost[], refused: pulumi.Resource[]): void {
    for (const host of lost.filter(({ revoked }) => revoked)) {
        host.forgetAgain(refused);
    }
}

/** Lets a master remove the Node of a worker that has got a new disk. */
export function forgettingFormer(worker: string, { pki, on, after }: ClusterStepArgs): WorkerArgs["forgetFormer"] {
    return (suffix, parent) => {
        const whom = forgetFile({ LOST_NODE: worker, REBUILT: "yes" });
        const files = pulumi.secret(pki.administratorFiles.apply((others) => [whom, ...others]));
        return on.host.register("forget-former", { about: worker, suffix, files }, { parent, dependsOn: after });
    };
}

function forgetFile(settings: Record<string, string>): DeliveredFile {
    return { path: "/run/kubeadm-ha/forget.conf", mode: "0600", content: shellSettings(settings) };
}
