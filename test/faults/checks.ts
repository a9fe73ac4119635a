import { findOrphans } from "../../cli/stack/orphans";
import type { FaultCluster } from "./faultCluster";
import { containersOn, differences, filesOn, stepsAtWork } from "./leftovers";
import { type ClusterState, dependsOnHistory, type Operation, rolesOf } from "./operations";
import { expectedFiles, type Recording } from "./recording";

/**
 * Lists what is wrong after a repair. The list is empty if state, hosts and cluster are the same as without the fault.
 */
export async function whatIsWrong(
    cluster: FaultCluster,
    from: ClusterState | undefined,
    operation: Operation,
    recording: Recording,
): Promise<string[]> {
    const target = operation.target(from);
    const wrong: string[] = [];
    try {
        await cluster.settle(target);
    } catch (error) {
        wrong.push((error as Error).message);
    }
    const hosts = cluster.hosts;
    const expected = expectedFiles(recording, rolesOf(from, target));
    wrong.push(
        ...cluster.dataLost(),
        ...(await stepsAtWork(cluster, hosts)),
        ...(await containersOn(cluster, rolesOf(from, target).leaving)),
        ...differences(expected, await filesOn(cluster, Object.keys(expected)), dependsOnHistory(operation, from)),
        ...stateLeftovers(cluster),
        ...enginesLeft(cluster),
        ...cluster.stack.plan().map(({ operation, name }) => `a further up would ${operation} ${name}`),
    );
    return wrong;
}

/** Lists plugins and programs of this stack that still run after their engine has ended. */
function enginesLeft({ stack }: FaultCluster): string[] {
    return findOrphans(stack.programFolder).map((pid) => `process ${pid} has outlived its engine`);
}

/** Lists locks and pending operations in the backend. */
function stateLeftovers({ stack }: FaultCluster): string[] {
    const { deployment } = JSON.parse(stack.export()) as { deployment: { pending_operations?: unknown[] } };
    const pending = deployment.pending_operations?.length ?? 0;
    return [
        ...stack.stateFiles().filter((file) => file.includes("/locks/")),
        ...(pending > 0 ? [`${pending} pending operations in the state`] : []),
    ];
}
