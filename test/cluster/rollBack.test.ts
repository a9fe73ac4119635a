import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { judgePlan } from "../../cli/checkPlan/judgement";
import { newestVersion } from "../../toolchain/kubernetes/releases";
import { cluster, describePart } from "../support/lab/parts";
import { shelveRenumberedBundle } from "../support/lab/renumberedBundle";
import { atVersion, earlierVersion, etcdBetweenTag, from, to } from "../support/lab/upgradeCluster";

const needs = { application: true, hosts: ["m1", "m2", "m3", "w1", "w2"], version: from };

const writtenSince = () => cluster.kubectl("get", "configmap", "since", "--output=jsonpath={.data.version}");

function assertGreen(): void {
    const { status, output } = cluster.stack.status();
    assert.equal(status, 0, output);
}

describePart("rollback of a minor version on three masters and two workers", needs, () => {
    const gateCalls = () => join(cluster.stack.folder, "calls");
    /** 1.36 does not serve this resource. */
    const onlyNew = "devicetaintrules.resource.k8s.io/only-new";
    const back = (acceptLoss: string[] = []) => {
        const gate = `echo "$FROM $TO $NODE" >>${gateCalls()}`;
        return { ...atVersion(from), upgrade: { rollBackFrom: to, acceptLoss, before: gate, after: gate } };
    };

    it("upgrades without failed requests", async () => {
        await cluster.underClients(() => cluster.up(atVersion(to)));
        await cluster.isUpgraded();
        cluster.kubectl("create", "configmap", "since", `--from-literal=version=${to}`);
    });

    it("is announced by check-plan", () => {
        cluster.change(back());
        const { passes, words } = judgePlan(cluster.stack.planFile(), {});
        assert.ok(passes && words.includes(`Kubernetes ${to} to ${from} is a rollback`), words);
    });

    it("stops at an object that only the newer version has, names it, and changes no node", async () => {
        cluster.apply(`
apiVersion: resource.k8s.io/v1
kind: DeviceTaintRule
metadata: { name: only-new }
spec: { deviceSelector: { driver: example.com }, taint: { key: example.com/broken, effect: NoSchedule } }`);
        cluster.upFails({}, new RegExp(`would lose what users have written: ${onlyNew}`));
        await cluster.isUpgraded();
    });

    it("goes back with that loss accepted, although the engine is killed, and loses no request and no write", () =>
        cluster.underClients(async () => {
            cluster.change(back([onlyNew]));
            await cluster.upKilledAndContinued("m1: prepares all members of etcd");
        }));

    it("runs the older version everywhere", async () => {
        await cluster.isUpgraded({ ...earlierVersion, etcdImageTag: etcdBetweenTag });
        const stored = cluster.kubectl("get", "configmap/kubeadm-config", "-n=kube-system", "-o=jsonpath={.data.*}");
        assert.match(stored, new RegExp(`^kubernetesVersion: v${from}$`, "m"));
        assert.equal(cluster.stack.output("kubernetesVersion"), from);
    });

    it("keeps what was written after the upgrade, and the application's data", () => {
        assert.equal(writtenSince(), to);
        cluster.application.isIntact();
    });

    it("has run the user's commands, for the workers before the masters", () =>
        assert.deepEqual(
            readFileSync(gateCalls(), "utf8").trimEnd().split("\n"),
            ["", ...cluster.workers, ...cluster.masters].map((node) => `${to} ${from} ${node}`),
        ));

    it("is green, and plans nothing", async () => {
        await cluster.isSettled();
        assertGreen();
    });

    it("passes kubeadm's end-to-end suite", () => cluster.passesSuite());

    it("has ended with a snapshot that can be restored", () => {
        const { status, output } = cluster.stack.testRestore();
        assert.equal(status, 0, output);
    });

    it("lets a master join, which has only the older bundle", async () => {
        await cluster.add("m4");
        cluster.up();
        await cluster.hasItsHosts();
    });

    it("goes forward again without failed requests", async () => {
        await cluster.underClients(() => cluster.up({ ...atVersion(to), upgrade: { rollBackFrom: to } }));
        await cluster.isUpgraded();
        assert.equal(writtenSince(), to);
        cluster.application.isIntact();
    });

    it("refuses another rollback with the setting that is left over", () =>
        cluster.upFails(atVersion(from), /rollBackFrom is left over/));
});

describePart("rollback of a patch release on one master and one worker", { creates: true, hosts: ["m1", "w1"] }, () => {
    const earlier = to.replace(/\d+$/, (patch) => `${Number(patch) - 1}`);

    it("goes back, and keeps etcd and its data", async () => {
        await shelveRenumberedBundle(cluster.lab, earlier);
        cluster.up();
        cluster.kubectl("create", "configmap", "since", `--from-literal=version=${to}`);
        cluster.up({ ...atVersion(earlier), upgrade: { rollBackFrom: to } });
        await cluster.isUpgraded({ ...newestVersion, kubernetes: earlier });
        assert.equal(writtenSince(), to);
    });

    it("is green, and plans nothing", async () => {
        await cluster.isSettled();
        assertGreen();
    });
});
