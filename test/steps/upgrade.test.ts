import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused, assertRuns } from "../support/steps/checks";
import { external, stacked, versions } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import {
    afterSteps,
    externalWithOneMaster,
    onExternal,
    onStacked,
    stackedCluster,
    threeMembers,
} from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const masters = ["m1", "m2", "m3"];
const nodes = [...masters, "w1"];
const members = ["e1", "e2", "e3"];
const upgraded = stepsOf(stacked({ version: versions.new }));
const withNewEtcd = stepsOf(external({ etcdVersion: "3.6.11-0" }));
const prepared = afterSteps(stackedCluster, upgraded("m1", "prepare"));

describeChange("stage: a master whose etcd is too old for the upgrade", {
    given: prepared,
    steps: upgraded("m1", "stage"),
    // The new manifest is in its place, and kubelet is still stopped.
    always: [/\|end_record\|/],
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m1", versions.old);
        assert.match(cluster.read("pods/m1.etcd"), /etcd:3\.6\.11/);
    },
    async takeBack(cluster) {
        await cluster.run(...onStacked("m1", "prepare", "stage"));
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m1", versions.old);
    },
});

describeChange("maintain: upgrade of the first master", {
    given: afterSteps(
        prepared,
        upgraded("m1", "stage"),
        upgraded("m2", "prepare", "stage"),
        upgraded("m3", "prepare", "stage"),
    ),
    steps: upgraded("m1", "maintain"),
    always: [/\|end_upgrade\|/],
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m1", versions.new);
        assert.equal(cluster.read("version"), versions.new);
    },
    async takeBack(cluster) {
        await cluster.run(...onStacked("m1", "prepare", "stage", "maintain"));
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m1", versions.old);
        assert.equal(cluster.read("version"), versions.old);
        assert.match(cluster.read("pods/m1.etcd"), /etcd:3\.6\.11/);
    },
});

describeChange("maintain: upgrade of a worker", {
    given: afterSteps(stackedCluster, upgraded("w1", "prepare")),
    steps: upgraded("w1", "maintain"),
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "w1", versions.new);
    },
    async takeBack(cluster) {
        if (["upgrade", "last-upgrade"].some((marker) => cluster.host("w1").has(`var/lib/kubeadm-ha/${marker}`))) {
            await assertRefused(
                cluster,
                onStacked("w1", "prepare"),
                /upgrade to .* has begun|only a master can go back/,
            );
        } else {
            await cluster.run(...onStacked("w1", "prepare", "maintain"));
            assertRuns(cluster, "w1", versions.old);
        }
    },
});

describeChange("maintain-etcd: upgrade of the member that leads", {
    given: afterSteps(threeMembers, withNewEtcd("e1", "prepare")),
    steps: withNewEtcd("e1", "maintain-etcd"),
    check(cluster) {
        assertConsistsOf(cluster, members, []);
        assert.match(cluster.read("pods/e1.etcd"), /etcd:3\.6\.11/);
    },
    async takeBack(cluster) {
        await cluster.run(...onExternal("e1", "prepare"));
        const { status, stderr } = await cluster.attempt(onExternal("e1", "maintain-etcd")[0]);
        assert.ok(status === 0 || stderr.includes("its data cannot be downgraded"), stderr);
        assert.match(cluster.read("pods/e1.etcd"), status === 0 ? /etcd:3\.6\.8/ : /etcd:3\.6\.11/);
        assertConsistsOf(cluster, members, []);
    },
});

describe("upgrade of Kubernetes with external etcd", function () {
    this.timeout(300_000);

    it("succeeds on a member and a master, and a second run changes nothing", async () => {
        const cluster = await externalWithOneMaster();
        const on = stepsOf(external({ version: versions.new }));
        await cluster.run(...on("e1", "prepare", "maintain-etcd"), ...on("m1", "prepare", "stage", "maintain"));
        assertConsistsOf(cluster, members, ["m1"]);
        assertRuns(cluster, "m1", versions.new);
        assert.equal(cluster.shell("e1", "kubelet --version"), `Kubernetes v${versions.new}`);
        const before = cluster.save();
        await cluster.run(...on("e1", "maintain-etcd"), ...on("m1", "stage", "maintain"));
        assert.deepEqual(cluster.changes(before), []);
    });
});
