import { strict as assert } from "node:assert";
import { usePackage } from "../engine/projects";
import type { UserCluster } from "./userCluster";

export const lastRelease = "147d3df";

/** Updates kubeadm-ha to the present code. No request may fail, and the Nodes and the application's containers must stay. */
export async function updateUnderClients(cluster: UserCluster): Promise<void> {
    const nodes = () => cluster.kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.uid}");
    const before = [nodes(), cluster.application.containers()];
    usePackage(cluster.stack.folder);
    await cluster.underClients(() => assert.match(cluster.up(), /No host joins or leaves/));
    assert.deepEqual([nodes(), cluster.application.containers()], before);
    await cluster.isSettled();
}
