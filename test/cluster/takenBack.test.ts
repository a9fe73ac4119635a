import { strict as assert } from "node:assert";
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { LabCluster } from "../support/lab/labCluster";

describe("hosts that differ from Pulumi's state @long", function () {
    this.timeout(600_000);
    this.bail(true);

    let cluster: LabCluster;
    before(async () => {
        cluster = new LabCluster("taken-back");
        await cluster.lab.up(["lb", "m1", "m2", "w1"]);
        declare(["m1"]);
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("leave etcd if they are removed after their join has failed", async () => {
        const obstacle = "/var/lib/kubeadm-ha/joined.tmp"; // the last file that a join writes
        await cluster.lab.ssh("m2", `mkdir -p ${obstacle}`);
        declare(["m1", "m2"]);
        assert.notEqual(cluster.stack.up().status, 0);
        assert.deepEqual(await cluster.etcdMembers("m1"), ["m1 started", "m2 started"]);
        declare(["m1"]);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(["m1"], ["w1"]);
        await cluster.lab.ssh("m2", `rmdir ${obstacle}`);
        declare(["m1", "m2"]);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(["m1", "m2"], ["w1"]);
    });

    it("get their Node back if somebody has deleted it, even with 'reset: true'", async () => {
        cluster.kubectl("delete", "node", "w1");
        declare(["m1", "m2"], { reset: true });
        const { output } = cluster.stack.upOrThrow();
        assert.match(output, /w1: the cluster has no Node w1 any more: restarts kubelet, which creates it/);
        assert.doesNotMatch(output, /removes what an earlier cluster left/);
        await cluster.consistsOf(["m1", "m2"], ["w1"]);
    });

    it("join again after they were reinstalled, with 'lost: true'", async () => {
        await cluster.lab.crash("w1");
        rmSync(join(cluster.lab.folder, "hosts", "w1"), { recursive: true });
        await cluster.lab.up(["w1"]);
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/w1", "--timeout=120s");
        declare(["m1", "m2"], { lost: true });
        cluster.stack.upOrThrow();
        declare(["m1", "m2"]);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(["m1", "m2"], ["w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("are not left outside the cluster silently if 'reset: true' wipes them", async () => {
        await cluster.lab.ssh("w1", "systemctl stop kubelet");
        cluster.kubectl("delete", "node", "w1");
        declare(["m1", "m2"], { reset: true });
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0, output);
        const advice = /let it join again: pulumi up (--replace) '(.+)'/.exec(output);
        assert.ok(advice, output);
        cluster.stack.upOrThrow(...advice.slice(1));
        await cluster.consistsOf(["m1", "m2"], ["w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function declare(masters: string[], changes: Partial<NonNullable<ClusterConfig["workers"]>[number]> = {}) {
        const { workers = [], ...rest } = cluster.config(masters, ["w1"]);
        cluster.stack.configure({ cluster: { ...rest, workers: [{ ...workers[0], ...changes }] } });
    }
});
