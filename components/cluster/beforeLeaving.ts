import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { stepInput } from "../hostFiles/delivery";
import { requireNoFailure } from "../pulumi/failedResources";
import { resolved } from "../pulumi/resolved";
import { allSucceed } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { mayConnect } from "../ssh/firstContact";
import { runStep } from "../ssh/hostScripts";
import { hasReadyNode, problemOfNewNodes } from "../workloads/newNodes";
import { type LocalVolume, volumesOn } from "./localVolumes";
import { seeMachines } from "./machineGuard";
import { replacesAllMasters, takesSnapshots } from "./masterReplacement";
import { leavingHosts, leavingNodes, type PreviousCluster } from "./previousCluster";
import { drainLeaving } from "./removal";
import type { RunContext } from "./sharedResources";
import { someNames } from "./summary";

export interface LeavingArgs extends RunContext {
    /** All of the cluster. */
    resources: Promise<pulumi.Resource[]>;
}

/** Seconds in which a new node must become Ready. */
const readyLimits = { beforeRemoval: 300, otherwise: 120 };

/**
 * Waits until the cluster runs pods as before, then looks after the pods and the data of the nodes that leave. Pulumi deletes nothing
 * before the program has succeeded. These are no resources: any master will do, and a delete has only the inputs of an earlier run.
 * @throws RunError after a failure, or if pods or data would be lost without the user's consent
 */
export async function beforeLeaving(
    context: LeavingArgs,
    previous: PreviousCluster,
    cluster: pulumi.Resource,
): Promise<void> {
    const { plan } = context;
    const drains = await context.drains;
    if (!mayConnect()) {
        return drains.end(true);
    }
    const hasSucceeded = await allSucceed(await context.resources);
    await context.waits.finished();
    drains.end(hasSucceeded);
    requireNoFailure();
    if (!hasSucceeded) {
        return refuseLeaving(leavingHosts(plan, previous).map(({ name }) => name));
    }
    const leaving = leavingNodes(plan, previous).map(({ name }) => name);
    const added = addedNodes(plan, previous);
    await waitForNewNodes(added, leaving, context, previous, cluster);
    const volumes = leaving.length > 0 ? await checkVolumes(leaving, context, previous, cluster) : [];
    if (leaving.length > 0 && drains.rollouts) {
        const givenUp = volumes.filter(({ nodes }) => nodes.every((name) => plan.allowLossOf?.includes(name)));
        const removal = { isReplacement: added.length > 0, lostClaims: givenUp.flatMap(({ claim }) => claim ?? []) };
        await drainLeaving(context, previous, removal, cluster);
    }
    if (replacesAllMasters(plan, previous) && takesSnapshots(plan)) {
        await takeSnapshot(context, cluster);
    }
}

/** For steps that did not run, although no failure is known: `--target`, or a machine of a program in another language. */
function refuseLeaving(hosts: string[]): void {
    if (hosts.length > 0) {
        throw new pulumi.RunError(
            `No host leaves, because steps of this run have failed or were left out. To remove ${someNames(hosts)}, run 'pulumi up' again, without --target or --exclude.`,
        );
    }
}

/** Returns the local volumes that go with these nodes. */
async function checkVolumes(
    leaving: string[],
    { plan, anyMaster }: RunContext,
    previous: PreviousCluster,
    cluster: pulumi.Resource,
): Promise<LocalVolume[]> {
    const volumes = await findVolumes(leaving, anyMaster);
    const lines = volumes.map(
        ({ nodes, description }) => `With ${someNames(nodes)}, the cluster loses ${description}.`,
    );
    const guarded = [...new Set(volumes.flatMap(({ nodes }) => nodes))].filter(
        (name) => previous.machines.get(name)?.instance && !plan.allowLossOf?.includes(name),
    );
    if (guarded.length > 0) {
        const advice = `No node was drained. Move the data and delete the claims, or set allowLossOf: [${guarded.join(", ")}]. Then run 'pulumi up' again. ${seeMachines}`;
        throw new pulumi.RunError([...lines, advice].join("\n"));
    }
    for (const line of lines) {
        pulumi.log.warn(`${line} The files stay on the host until its machine is deleted`, cluster);
    }
    return volumes;
}

/** Also those that have joined in a run that did not get to its end. */
function addedNodes(plan: ClusterPlan, { applied, joined }: PreviousCluster): string[] {
    const former = applied && [
        ...applied.config.masters.slice(0, applied.masterCount),
        ...(applied.config.workers ?? []),
    ];
    const listed = former?.map(({ name }) => name);
    return [...plan.masters, ...plan.workers]
        .map(({ name }) => name)
        .filter((name) => !joined.has(name) || (listed && !listed.includes(name)));
}

async function waitForNewNodes(
    added: string[],
    leaving: string[],
    { plan, anyMaster }: RunContext,
    { joined }: PreviousCluster,
    cluster: pulumi.Resource,
): Promise<void> {
    const isLeftToUser = plan.network.cni === "none" || (plan.cloudProvider === "external" && plan.addons.length === 0);
    // A cluster that has had nodes may have got its network from the user since.
    // If no master tells, nodes must not leave for that reason.
    const hasNetwork = async (): Promise<boolean> =>
        joined.size > 0 && hasReadyNode(anyMaster).catch(() => leaving.length > 0);
    if (added.length === 0 || (isLeftToUser && !(await hasNetwork()))) {
        return;
    }
    const seconds = leaving.length > 0 ? readyLimits.beforeRemoval : readyLimits.otherwise;
    const problem = await problemOfNewNodes(anyMaster, added, seconds, cluster);
    if (problem && leaving.length > 0) {
        throw new pulumi.RunError(`${problem} Then run 'pulumi up' again. No node was drained.`);
    }
    if (problem) {
        pulumi.log.warn(problem, cluster);
    }
}

function findVolumes(nodes: string[], master: AnyMaster): Promise<LocalVolume[]> {
    return master
        .kubectl("get persistentvolumes --output json")
        .then((list) => volumesOn(nodes, list))
        .catch(({ message }: Error) => [
            {
                nodes,
                description: `any local volumes there, which cannot be listed (${message}); repair that first, if you can`,
            },
        ]);
}

async function takeSnapshot(context: RunContext, cluster: pulumi.Resource): Promise<void> {
    pulumi.log.info("takes a snapshot on a new master", cluster, undefined, true);
    const stdin = stepInput(await resolved(context.clusterId), []);
    await context.anyMaster.run({ command: runStep("snapshot"), stdin }).catch(({ message }: Error) => {
        throw new pulumi.RunError(
            `No new master could take a snapshot, so the former ones stay (${message}). If the step has begun, /var/log/kubeadm-ha/snapshot.log has more. Fix that, then run 'pulumi up' again.`,
        );
    });
}
