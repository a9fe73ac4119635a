import { strict as assert } from "node:assert";
import { assertConsistsOf, assertWiped } from "../support/steps/checks";
import { describeChange } from "../support/steps/describeChange";
import { emptyHosts, oneMaster, onStacked, preparedMaster } from "../support/steps/situations";

describeChange("prepare: a new host", {
    given: emptyHosts,
    steps: onStacked("w1", "prepare"),
    hasOutage: true,
    check(cluster) {
        assert.deepEqual(cluster.list("enabled"), ["w1.containerd", "w1.kubeadm-ha-shutdown", "w1.kubelet"]);
        assert.deepEqual(cluster.list("services"), ["w1.containerd", "w1.kubeadm-ha-shutdown"]);
        assert.match(cluster.shell("w1", "kubelet --version"), /^Kubernetes v/);
    },
});

describeChange("found: the first master", {
    given: preparedMaster,
    steps: onStacked("m1", "found"),
    hasOutage: true,
    check: (cluster) => assertConsistsOf(cluster, ["m1"], ["m1"]),
    async takeBack(cluster) {
        await cluster.run(...onStacked("m1", "reset"));
        assertWiped(cluster, "m1");
    },
});

// With two members, a mistake ends the quorum.
describeChange("join: a second master", {
    given: oneMaster,
    steps: onStacked("m2", "join"),
    always: [/kubeadm\|join: kubelet-wait-bootstrap/],
    check: (cluster) => assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2"]),
    async takeBack(cluster) {
        await cluster.run(...onStacked("m2", "leave", "reset"));
        assertConsistsOf(cluster, ["m1"], ["m1"]);
        assertWiped(cluster, "m2");
    },
});

describeChange("join: a worker", {
    given: oneMaster,
    steps: onStacked("w1", "join"),
    always: [/\|mark_joined\|/],
    check: (cluster) => assertConsistsOf(cluster, ["m1"], ["m1", "w1"]),
    async takeBack(cluster) {
        await cluster.run(...onStacked("w1", "leave", "reset"));
        assertConsistsOf(cluster, ["m1"], ["m1"]);
        assertWiped(cluster, "w1");
    },
});

describe("join: the first master", function () {
    this.timeout(300_000);

    it("does not tell a first creation that it has joined before", async () => {
        const cluster = await oneMaster();
        assert.match(await cluster.run(...onStacked("m1", "join")), /^m1: is a master of the cluster$/m);
    });
});
