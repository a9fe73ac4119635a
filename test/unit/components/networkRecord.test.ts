import { strict as assert } from "node:assert";
import { nextNetworkRecord, restoredObjects } from "../../../components/addons/networkRecord";

describe("the record of the network add-on's changes", () => {
    const installed = { digest: "good", change: 0, retries: 0 };
    const failed = { digest: "bad", change: 1, retries: 0 };

    it("has no change for a new add-on, or an unchanged one", () => {
        assert.deepEqual(nextNetworkRecord(undefined, 0, "good", false), installed);
        assert.deepEqual(nextNetworkRecord(installed, 0, "good", true), installed);
        const retried = { digest: "good", change: 2, retries: 1 };
        assert.deepEqual(nextNetworkRecord(retried, 2, "good", true), retried);
    });

    it("has one for other inputs, and for a state without the record", () => {
        assert.deepEqual(nextNetworkRecord(installed, 0, "bad", true), failed);
        assert.deepEqual(nextNetworkRecord(undefined, 0, "bad", true), failed);
    });

    it("applies all objects again after a failure, whatever the inputs", () => {
        for (const digest of ["bad", "good", "other"]) {
            assert.deepEqual(nextNetworkRecord(failed, 0, digest, true), { digest, change: 2, retries: 1 });
        }
    });

    it("restores the workloads, settings and roles of a manifest or a chart", () => {
        const object = (kind: string, namespace?: string) => ({
            type: `kubernetes:any/v1:${kind}`,
            name: "it",
            outputs: { kind, metadata: { name: "it", namespace } },
        });
        assert.deepEqual(
            restoredObjects([
                object("Namespace"),
                object("DaemonSet", "net"),
                object("ClusterRole"),
                object("Secret", "net"),
            ]),
            ["net/daemonset/it", "default/clusterrole/it"],
        );
        const resourceNames = { "DaemonSet.apps/apps/v1": ["net/agent"], "ConfigMap/v1": ["settings"] };
        const outputs = { name: "cilium", namespace: "kube-system", resourceNames };
        assert.deepEqual(restoredObjects([{ type: "kubernetes:helm.sh/v3:Release", name: "", outputs }]), [
            "net/daemonset/agent",
            "kube-system/configmap/settings",
            "kube-system/release/cilium",
        ]);
    });
});
