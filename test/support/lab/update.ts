import { strict as assert } from "node:assert";
import { usePackage } from "../engine/projects";
import type { UserCluster } from "./userCluster";

export const lastRelease = "0d10a73e";

/** Updates kubeadm-ha to the present code. */
export function updateUnderClients(cluster: UserCluster): Promise<void> {
    usePackage(cluster.stack.folder);
    cluster.change({ network: cluster.config([], []).network });
    return restartsNothing(cluster, () => assert.match(cluster.up(), /No host joins or leaves/));
}

/** No request may fail during the change, and the Nodes and all containers must stay. */
export async function restartsNothing(cluster: UserCluster, change: () => unknown): Promise<void> {
    const nodes = () => cluster.kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.uid}");
    const ids = "--output=jsonpath={.items[*].status.containerStatuses[0].containerID}";
    const system = () => cluster.kubectl("get", "pods", "--namespace=kube-system", ids);
    // A container that starts only now would look like a restart.
    cluster.kubectl("rollout", "status", "deployment/coredns", "--namespace=kube-system", "--timeout=120s");
    const before = [nodes(), system(), cluster.application.containers()];
    await cluster.underClients(change);
    assert.deepEqual([nodes(), system(), cluster.application.containers()], before);
    await cluster.isSettled();
}
