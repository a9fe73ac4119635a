import { strict as assert } from "node:assert";
import { deployment } from "../support/lab/deployment";
import { placeFiles, podmanNetwork } from "../support/lab/foreignFiles";
import { cluster, describePart } from "../support/lab/parts";

const sleeper = deployment("guarded", {
    container: { name: "sleeper", imagePullPolicy: "Never", command: ["sleep", "infinity"] },
    pod: { nodeSelector: { "kubernetes.io/hostname": "w1" }, terminationGracePeriodSeconds: 1 },
});

/** The pod of a Deployment on w1. Its PodDisruptionBudget allows no eviction. */
const guarded = `${sleeper}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: guarded }
spec: { maxUnavailable: 0, selector: { matchLabels: { app: guarded } } }
`;

describePart("removing workers", { hosts: ["m1", "w1"] }, () => {
    const drain = { timeoutSeconds: 10 };
    const cordoned = () => cluster.kubectl("get", "node", "w1", "--output=jsonpath={.spec.unschedulable}");
    let filesAreKept: () => Promise<void>;

    it("drains a worker against its disruption budget only if configured, then uncordons it", async () => {
        cluster.apply(guarded);
        cluster.kubectl("rollout", "status", "deployment/guarded", "--timeout=60s");
        cluster.change(cluster.hostsWith({ w1: { drained: true } }));
        cluster.upFails(
            { drain },
            /drain of w1 has failed after \d\d s; these pods stay: default\/guarded-\S+ \(not evicted\)/,
        );
        cluster.up({ drain: { ...drain, onTimeout: "delete" } });
        assert.equal(cordoned(), "true");
        assert.equal(cluster.kubectl("get", "pods", "--field-selector=spec.nodeName=w1", "--output=name"), "");
        cluster.upWithHosts({ w1: {} }, { drain });
        assert.equal(cordoned(), "");
        await cluster.isSettled();
    });

    it("uncordons a worker that cannot leave", () => {
        cluster.kubectl("rollout", "status", "deployment/guarded", "--timeout=60s");
        cluster.upFails({ workers: [] }, /drain of w1 has failed after \d\d s; these pods stay:/);
        assert.equal(cordoned(), "");
        cluster.kubectl("delete", "deployment,poddisruptionbudget", "guarded");
        cluster.up({ drain: undefined });
    });

    it("refuses a different host under the name of an existing node, and takes it under its own", async () => {
        await cluster.lab.up(["w2"]);
        filesAreKept = await placeFiles(cluster.lab, "w2", "/var/lib/etcd/default/member/snap/db", podmanNetwork);
        cluster.upFails(
            cluster.hostsWith({ w1: { host: cluster.addressOf("w2") } }),
            /This host has not joined the cluster: it was reinstalled, or its name belongs to a different host/,
        );
        cluster.upWithHosts({ w2: {} });
        await cluster.hasItsHosts();
    });

    it("asks for 'lost: true' on an unreachable worker, but not on one whose kubelet does not start", async () => {
        await cluster.lab.ssh(
            "w2",
            "echo KUBELET_EXTRA_ARGS=--unknown >/etc/default/kubelet; systemctl restart kubelet; true",
        );
        await cluster.lose("w1");
        cluster.noticesLossOf("w1", "w2");
        cluster.upFails({ workers: [] }, /w1 does not answer.*so that it can leave/s);
    });

    it("removes both, and keeps the files of other programs", async () => {
        await cluster.lab.up(["w1"]); // reinstalled
        cluster.upWithHosts({ w1: { lost: true }, w2: null });
        await cluster.hasItsHosts();
        await filesAreKept();
        await cluster.lose("w2");
    });

    it("joins the lost worker again after it was reinstalled", async () => {
        await cluster.add("w1");
        cluster.up();
        await cluster.isSettled();
    });
});
