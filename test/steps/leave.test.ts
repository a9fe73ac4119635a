import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import { stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { onStacked, situation, stackedCluster } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const masters = ["m1", "m2", "m3"];
const nodes = [...masters, "w1"];
const withLostMaster = stepsOf(stacked({ hosts: { m3: { lost: true } } }));
const withReset = stepsOf(stacked({ hosts: { m3: { reset: true }, w1: { reset: true } } }));
const withDrainedWorker = stepsOf(stacked({ hosts: { w1: { drained: true } } }));
const masterIsOff = situation(stackedCluster, (cluster) => cluster.switchOff("m3"));

describeChange("leave: the master that leads etcd", {
    given: stackedCluster,
    steps: onStacked("m1", "leave"),
    always: [/\|stop_containers_of\|/],
    check: (cluster) => assertConsistsOf(cluster, ["m2", "m3"], ["m2", "m3", "w1"]),
    async takeBack(cluster) {
        // docs/operations/scaling.md: a master that has left etcd must leave first.
        const first = cluster.members.includes("m1") ? [] : ["leave", "reset", "prepare"];
        await cluster.run(...onStacked("m1", ...first, "join"));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describeChange("leave: a worker", {
    given: stackedCluster,
    steps: onStacked("w1", "leave"),
    check: (cluster) => assertConsistsOf(cluster, masters, masters),
    async takeBack(cluster) {
        const hasLeft = !cluster.list("enabled").includes("w1.kubelet");
        await cluster.run(...(hasLeft ? withReset("w1", "prepare", "join") : onStacked("w1", "join")));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describeChange("drain: a worker", {
    given: stackedCluster,
    steps: withDrainedWorker("w1", "drain"),
    check: (cluster) => assert.deepEqual(cluster.cordons, ["w1"]),
    async takeBack(cluster) {
        await cluster.run(...withDrainedWorker("w1", "uncordon"));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describeChange("forget: a lost master", {
    given: masterIsOff,
    steps: withLostMaster("m1", "forget"),
    check: (cluster) => assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2", "w1"]),
    async takeBack(cluster) {
        // While its Node exists, `prepare` does not see that the master has lost its member. So the removal must finish.
        await cluster.run(...withLostMaster("m1", "forget"));
        cluster.shell("m3", "systemctl start kubelet");
        await cluster.run(...withReset("m3", "prepare", "join"));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describe("removal of a master", () => {
    it("is refused if the others would have no quorum", async () => {
        await assertRefused(await masterIsOff(), onStacked("m2", "leave"), /etcd would lose its quorum/);
    });

    it("is refused if it is declared lost, but runs", async () => {
        await assertRefused(await stackedCluster(), withLostMaster("m1", "forget"), /its node is Ready/);
    });
});

describe("worker whose removal was killed and taken back", () => {
    it("stays cordoned if the configuration drains it", async () => {
        const cluster = await stackedCluster();
        await cluster.interrupt(onStacked("w1", "leave")[0], /delete node/);
        await cluster.run(...withDrainedWorker("w1", "drain", "join"));
        assert.deepEqual(cluster.cordons, ["w1"]);
    });
});
