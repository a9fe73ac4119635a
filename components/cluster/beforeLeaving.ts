import * as pulumi from "@pulumi/pulumi";
import { stepInput } from "../hostFiles/delivery";
import { timeouts } from "../hostReport/askHosts";
import type { ClusterContext } from "../nodes/clusterContext";
import { resolved } from "../pulumi/resolved";
import { mayConnect } from "../ssh/firstContact";
import { HostRunner } from "../ssh/hostRunner";
import { runStep } from "../ssh/hostScripts";
import { type HostCommand, runOnHosts } from "../ssh/runOnHosts";
import { type LocalVolume, volumesOn } from "./localVolumes";
import { seeMachines } from "./machineGuard";
import { replacesAllMasters, takesSnapshots } from "./masterReplacement";
import { leavingNodes, type PreviousCluster } from "./previousCluster";
import { someNames } from "./summary";

export interface LeavingArgs extends ClusterContext {
    /** Of all nodes. */
    joins: pulumi.Resource[];
}

const readySeconds = 300;

/** A command for a master. sudo's PATH may lack the folder of a bundle's programs. */
function kubectl(args: string): HostCommand {
    return {
        command: `sh -c 'PATH=/usr/local/bin:$PATH kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}'`,
        stdin: "",
    };
}

/**
 * Looks after the pods and the data of the nodes that leave. Pulumi deletes nothing before the program
 * has succeeded. These are no resources: any master that answers will do, and a delete has only the inputs of an earlier run.
 * @throws RunError if data would be lost without the user's consent
 */
export async function beforeLeaving(
    context: LeavingArgs,
    previous: PreviousCluster,
    cluster: pulumi.Resource,
): Promise<void> {
    const { plan } = context;
    const leaving = leavingNodes(plan, previous).map(({ name }) => name);
    if (leaving.length === 0 || !mayConnect()) {
        return;
    }
    await waitForNewNodes(context, previous, cluster).catch(({ message }: Error) => {
        const problem = `The new nodes have not become Ready (${message}). Look at 'kubectl describe nodes'`;
        if (leaving.some((name) => previous.machines.get(name)?.instance)) {
            throw new pulumi.RunError(`${problem}, then run 'pulumi up' again. No node was drained.`);
        }
        pulumi.log.warn(problem, cluster);
    });
    const volumes = await findVolumes(leaving, context);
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
    if (replacesAllMasters(plan, previous) && takesSnapshots(plan)) {
        await takeSnapshot(context, cluster);
    }
}

/** Without a pod network of this program, they may become Ready only after the run. */
async function waitForNewNodes(
    args: LeavingArgs,
    { applied, joined }: PreviousCluster,
    cluster: pulumi.Resource,
): Promise<void> {
    const { masters, workers, network } = args.plan;
    const listed = applied && [...applied.config.masters, ...(applied.config.workers ?? [])].map(({ name }) => name);
    const added = [...masters, ...workers]
        .map(({ name }) => name)
        .filter((name) => !joined.has(name) || (listed && !listed.includes(name)));
    if (added.length > 0 && network.cni !== "none") {
        await Promise.all(args.joins.map(({ urn }) => resolved(urn)));
        pulumi.log.info(`waits until the new nodes are Ready: ${someNames(added)}`, cluster, undefined, true);
        // The masters share the time, because each one tries.
        const seconds = Math.ceil(readySeconds / masters.length);
        await onAnyMaster(
            args,
            kubectl(`wait --for=condition=Ready --timeout=${seconds}s node ${added.join(" ")}`),
            seconds + timeouts.login,
        );
    }
}

function findVolumes(nodes: string[], context: ClusterContext): Promise<LocalVolume[]> {
    return onAnyMaster(context, kubectl("--request-timeout=30s get persistentvolumes --output json"), timeouts.command)
        .then((list) => volumesOn(nodes, list))
        .catch(({ message }: Error) => [
            { nodes, description: `any local volumes there, which cannot be listed (${message})` },
        ]);
}

async function takeSnapshot(context: ClusterContext, cluster: pulumi.Resource): Promise<void> {
    pulumi.log.info("takes a snapshot on a new master", cluster, undefined, true);
    const stdin = stepInput(await resolved(context.clusterId), []);
    await onAnyMaster(context, { command: runStep("snapshot"), stdin }).catch(({ message }: Error) => {
        throw new pulumi.RunError(
            `No new master could take a snapshot, so the former ones stay (${message}). Look at /var/log/kubeadm-ha/snapshot.log there, then run 'pulumi up' again.`,
        );
    });
}

/** Returns the stdout of the first master on which the command succeeds. @param seconds default: no limit */
async function onAnyMaster({ plan, access }: ClusterContext, command: HostCommand, seconds?: number): Promise<string> {
    const failures: string[] = [];
    for (const { name } of plan.masters) {
        const [outcome] = await runOnHosts([{ ...access.login(name), ...command }], {
            runner: new HostRunner({ ...timeouts, command: seconds }),
        });
        if ("stdout" in outcome) {
            return outcome.stdout;
        }
        failures.push(`${name}: ${outcome.failed}`);
    }
    throw new Error(failures.join("; "));
}
