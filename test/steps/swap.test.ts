import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { afterSteps, oneMaster, onStacked, situation } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const root = "UUID=0a34 / ext4 defaults 0 1\n";
const swap = "/dev/sda2\tnone\tswap\tsw\t0\t0\n";
const dropIn = "etc/systemd/system/kubelet.service.d/30-kubeadm-ha-swap.conf";
const disabling = stepsOf({ ...stacked(), swap: "disable" });

const addToFstab = (cluster: Cluster) => cluster.shell("w1", `printf '${root}${swap}' >/etc/fstab`);
const switchOn = (cluster: Cluster) => cluster.shell("w1", "printf 'Filename\\n/dev/sda2 partition\\n' >/proc/swaps");
const withWorker = afterSteps(oneMaster, onStacked("w1", "join"));
const withSwap = situation(withWorker, (cluster) => [addToFstab(cluster), switchOn(cluster)]);

describe("swap in fstab", function () {
    this.timeout(120_000);

    it("is refused on a new host, also while it is off", async () => {
        const cluster = await oneMaster();
        addToFstab(cluster);
        await assertRefused(cluster, onStacked("w1", "prepare"), /next boot.*\/dev\/sda2 in line 2.*'swap: disable'/s);
    });

    it("is a warning on a node, which stays as it is", async () => {
        const cluster = await withWorker();
        addToFstab(cluster);
        const before = cluster.save();
        assert.match(await cluster.run(...onStacked("w1", "prepare")), /warning: the next boot switches swap on/);
        assert.deepEqual(cluster.changes(before), []);
    });

    it("is not switched off if its pages do not fit into the memory", async () => {
        const cluster = await withSwap();
        cluster.shell("w1", "printf 'MemAvailable: 1024 kB\\nSwapTotal: 9000 kB\\nSwapFree: 0 kB\\n' >>/proc/meminfo");
        await assertRefused(cluster, disabling("w1", "prepare"), /8 MiB of it do not fit/);
    });

    it("is disabled without a restart, and stays off without the setting", async () => {
        const cluster = await withSwap();
        const before = cluster.save();
        await cluster.run(...disabling("w1", "prepare"));
        await cluster.run(...onStacked("w1", "prepare"));
        assert.deepEqual(cluster.changes(before).sort(), [
            "w1/etc/fstab",
            "w1/etc/fstab.before-kubeadm-ha",
            "w1/etc/systemd/system/swap.target",
            "w1/proc/swaps",
        ]);
    });

    it("is no longer switched off by the kubelet of a host that was reset", async () => {
        const cluster = await withSwap();
        await cluster.run(...disabling("w1", "prepare"), ...onStacked("w1", "reset"));
        assert.ok(!cluster.host("w1").has(dropIn));
    });
});

describeChange("prepare: 'swap: disable' on a node", {
    given: withSwap,
    steps: disabling("w1", "prepare"),
    check(cluster) {
        const host = cluster.host("w1");
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
        assert.equal(host.read("proc/swaps"), "Filename\n");
        assert.equal(host.read("etc/fstab"), `${root}#kubeadm-ha: ${swap}`);
        assert.equal(host.read("etc/fstab.before-kubeadm-ha"), root + swap);
        assert.match(host.read(dropIn), /^ExecStartPre=-\/sbin\/swapoff --all$/m);
        assert.equal(cluster.shell("w1", "readlink /etc/systemd/system/swap.target"), "/dev/null");
    },
});
