import * as pulumi from "@pulumi/pulumi";
import { nextRecord } from "../../machines/machineRecord";
import type { ClusterNode } from "../../nodes/node";
import type { Rollout } from "../../nodes/rollout";
import { resolved } from "../../pulumi/resolved";
import { stepResource } from "../../pulumi/resourceNames";
import { storedArguments } from "../../pulumi/steps";
import { hasReadyNode, lacksNetwork, type UnreadyNode, waitUntilReady } from "../../workloads/readyNodes";
import { addedNodes, leavingNodes, type PreviousCluster } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import type { Drains } from "./drains";

/** Seconds in which a node must become Ready. The run waits less if it may only be waiting for the user. */
const readyLimits = { usual: 300, withUsersNetwork: 120 };

/**
 * The nodes that this run has given another version or other settings, has patched, or has joined again on a new disk.
 * @param updated the step `node` of each
 */
export async function restartedNodes(run: Run, { recorded }: Drains, updated: Rollout<ClusterNode>): Promise<string[]> {
    const { previous, machines } = await run.checked;
    const former = new Map(previous.steps.map(({ name, update }) => [name, update]));
    const withOtherArguments = updated.map(async ({ config: { name } }, step) => {
        const commands = [former.get(stepResource(name, "node")), await resolved(step.update)];
        const [before, now] = commands.map((command) => storedArguments("node", command).join());
        return before && before !== now ? [name] : [];
    });
    const rebuilt = machines.filter((machine) => {
        const { rebuilds } = nextRecord(machine);
        return machine.role === "worker" && rebuilds > 0 && !former.has(stepResource(machine.name, "rejoin", rebuilds));
    });
    const patched = (await recorded).rollouts?.maintenance.nodes ?? [];
    return [...(await Promise.all(withOtherArguments)).flat(), ...rebuilt.map(({ name }) => name), ...patched];
}

/**
 * Waits until the new and the restarted nodes are Ready, and those for which the last run has failed.
 * @throws RunError if one is not Ready, and either has no excuse or nodes are being replaced
 */
export async function waitForChangedNodes(run: Run, previous: PreviousCluster, restarted: string[]): Promise<void> {
    const { plan, anyMaster, cluster } = run;
    const added = addedNodes(plan, previous);
    const nodes = [...plan.masters, ...plan.workers].map(({ name }) => name);
    const failedBefore = nodes.filter((name) => previous.unready.includes(name));
    const changed = nodes.filter((name) => [added, restarted, failedBefore].some((list) => list.includes(name)));
    const hasLeaving = leavingNodes(plan, previous).length > 0;
    const isReplacement = hasLeaving && added.length > 0;
    const isLeftToUser = plan.network.cni === "none" || (plan.cloudProvider === "external" && plan.addons.length === 0);
    // A cluster that has had nodes may have got its network from the user since.
    // If no master tells, nodes must not be replaced for that reason.
    const hasNetwork = async (): Promise<boolean> =>
        previous.joined.size > 0 && hasReadyNode(anyMaster).catch(() => isReplacement);
    if (changed.length === 0 || (isLeftToUser && failedBefore.length === 0 && !(await hasNetwork()))) {
        return;
    }
    const seconds = isLeftToUser && !isReplacement ? readyLimits.withUsersNetwork : readyLimits.usual;
    const unready = await waitUntilReady(anyMaster, changed, seconds, cluster);
    if (!unready) {
        return;
    }
    await pulumi.log.warn(unready.description, cluster);

    const isExcused = (node: UnreadyNode): boolean => {
        const [master, worker] = [plan.masters, plan.workers].map((all) => all.find(({ name }) => name === node.name));
        // The stack file does not tell the workers that an adopted cluster has brought along from new ones.
        const mayBeAdopted = Boolean(master?.adopt || (worker && plan.adopted));
        const isOnlyAdopted = mayBeAdopted && ![...restarted, ...failedBefore].includes(node.name);
        return isOnlyAdopted || Boolean((master ?? worker)?.drained) || (isLeftToUser && lacksNetwork(node));
    };
    const failed = unready.nodes?.filter((node) => isReplacement || !isExcused(node)).map(({ name }) => name);
    await failFor(run, failed ?? (isReplacement ? changed : failedBefore), hasLeaving);
}

async function failFor({ inputs, work, cluster }: Run, nodes: string[], hasLeaving: boolean): Promise<void> {
    if (nodes.length > 0) {
        // The next run may have no step for these nodes. The first one that succeeds deletes the record.
        await work.saved(new pulumi.Stash(`${inputs.name}-unready-nodes`, { input: nodes }, { parent: cluster }));
        throw new pulumi.RunError(
            `${someNames(nodes)} did not become Ready; the warning above has the cause. ${hasLeaving ? "No node was drained. " : ""}Fix that, or remove the entry of a node that you give up. Then run 'pulumi up' again.`,
        );
    }
}
