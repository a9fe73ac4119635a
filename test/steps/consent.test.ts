import { strict as assert } from "node:assert";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { assertConsistsOf, assertRefused, assertWiped } from "../support/steps/checks";
import { stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import {
    afterSteps,
    emptyHosts,
    onExternal,
    oneMaster,
    oneMember,
    onStacked,
    situation,
} from "../support/steps/situations";
import { commandStep, stepsOf } from "../support/steps/steps";

const retained = "var/lib/kubeadm-ha/retained";
const copiesOn = (host) => (host.has(retained) ? readdirSync(join(host.path, retained)) : []);
const withArgs = ([step], ...args) => ({ ...step, input: async () => ({ ...(await step.input({})), args }) });
const bare = (host, name, args = [], stdin = "") => ({ host, name, input: async () => ({ args, stdin }) });

const withWorker = afterSteps(oneMaster, onStacked("w1", "join"));

describe("a step that undoes something", function () {
    this.timeout(120_000);

    const unconfirmed = /nobody has confirmed this, so this host changes nothing.*<\/dev\/null/s;
    const ofNode = ["leave", "leave-etcd", "reset", "uncordon", "forget-snapshot-store"];
    const ofBalancer = ["remove-load-balancer", "leave-virtual-ip", "remove-peer"];

    async function assertIgnored(cluster, ...steps) {
        const before = cluster.save();
        for (const step of steps) {
            assert.match(await cluster.run(step), /is not the host that this step is meant for/, step.name);
        }
        assert.deepEqual(cluster.changes(before), []);
    }

    it("is refused without consent, as a stored delete of a former stack has none", async () => {
        const cluster = await withWorker();
        const { stdin } = await onStacked("m1", "reset")[0].input({});
        for (const name of [...ofNode, ...ofBalancer]) {
            await assertRefused(cluster, [bare("m1", name, [], stdin)], unconfirmed);
        }
        await assertRefused(cluster, [bare("w1", "leave", [], stdin)], unconfirmed);
    });

    it("is refused if the connection ends before the input", async () => {
        const cluster = await withWorker();
        await assertRefused(cluster, [bare("m1", "reset")], unconfirmed);
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
    });

    for (const [title, remove] of Object.entries({
        "for a run that names the host": (cluster) => cluster.run(...onStacked("w1", "leave", "reset")),
        "for a confirmed recovery": (cluster) => cluster.run(withArgs(onStacked("w1", "reset"), "--confirmed")),
        "by hand": (cluster) => cluster.shell("w1", "bash $HOST_ROOT/scripts/step reset </dev/null"),
    })) {
        it(`runs ${title}`, async () => {
            const cluster = await withWorker();
            await remove(cluster);
            assertWiped(cluster, "w1");
        });
    }

    it("is ignored if it names another host", async () => {
        const cluster = await withWorker();
        for (const other of ["former", "w", "w10", ""]) {
            const steps = ["leave", "reset"].map((name) => withArgs(onStacked("w1", name), `--confirmed=${other}`));
            await assertIgnored(cluster, ...steps);
        }
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
    });

    it("is ignored by a node that was never a load balancer", async () => {
        await assertIgnored(await withWorker(), ...ofBalancer.map((name) => bare("m1", name, ["--confirmed=m1"])));
    });

    it("is ignored by a host on which no step has run", async () => {
        const cluster = await emptyHosts();
        cluster.settle("w1"); // the simulation notes that there is no etcd
        await assertIgnored(cluster, ...onStacked("w1", "leave", "reset"));
    });

    it("is ignored by a host that `prepare` has refused for what another cluster has left", async () => {
        const cluster = await emptyHosts();
        const leftovers = ["etc/kubernetes/kubelet.conf", "etc/kubernetes/pki/ca.key", "var/lib/etcd/member/snap/db"];
        for (const file of leftovers) {
            cluster.shell("m2", `install -D /etc/machine-id /${file}`);
        }
        const { status, stderr } = await cluster.attempt(onStacked("m2", "prepare")[0]);
        assert.equal(status, 1, stderr);
        assert.match(stderr, /'reset: true'/);
        await assertIgnored(cluster, ...onStacked("m2", "leave", "reset"));
        assert.deepEqual(
            leftovers.filter((file) => !cluster.host("m2").has(file)),
            [],
        );
    });

    it("knows a node without a cluster id, as 0.1.0 leaves it, by its CA", async () => {
        const cluster = await withWorker();
        cluster.shell("w1", "rm -r /var/lib/kubeadm-ha/{cluster-id,format}");
        await assertIgnored(cluster, ...stepsOf(stacked(), "other")("w1", "leave", "reset"));
        await cluster.run(...onStacked("w1", "leave", "reset"));
        assertWiped(cluster, "w1");
        assertConsistsOf(cluster, ["m1"], ["m1"]);
    });

    it("wipes a host that is only prepared", async () => {
        const cluster = await oneMaster();
        await cluster.run(...onStacked("m2", "leave", "reset"));
        assertWiped(cluster, "m2");
        assertConsistsOf(cluster, ["m1"], ["m1"]);
    });

    it("is not allowed by a former stack's `release`, nor prevented by its `hold`", async () => {
        const cluster = await withWorker();
        const { stdin } = await onStacked("w1", "reset")[0].input({});
        const before = cluster.save();
        await cluster.run(bare("w1", "release", ["w1", "reset"], stdin));
        await assertRefused(cluster, [bare("w1", "reset", [], stdin)], unconfirmed);
        await cluster.run(...["leave", "reset"].map((last) => bare("w1", "hold", ["w1", last], stdin)));
        assert.deepEqual(cluster.changes(before), []);
        await cluster.run(...onStacked("w1", "leave", "reset"));
        assertWiped(cluster, "w1");
    });
});

describe("removal of a worker", function () {
    this.timeout(120_000);

    for (const joined of [false, true]) {
        it(`deletes its Node after a ${joined ? "finished" : "failed"} join`, async () => {
            const cluster = await oneMaster();
            const [step] = onStacked("w1", "join");
            await (joined ? cluster.run(step) : cluster.interrupt(step, /\|mark_joined\|/));
            assert.deepEqual(cluster.nodes, ["m1", "w1"]);
            await cluster.run(...onStacked("w1", "leave", "reset"));
            assertConsistsOf(cluster, ["m1"], ["m1"]);
            assertWiped(cluster, "w1");
        });
    }
});

describe("reset of a worker that has not left", function () {
    this.timeout(120_000);

    it("is not stopped by a cluster that does not answer", async () => {
        const cluster = await withWorker();
        cluster.switchOff("m1");
        await cluster.run(...onStacked("w1", "reset"));
        assertWiped(cluster, "w1");
    });

    it("keeps its Node in a destroy, which can be undone", async () => {
        const cluster = await withWorker();
        await cluster.run(...onStacked("w1", "reset"));
        assertWiped(cluster, "w1");
        assert.deepEqual(cluster.nodes, ["m1", "w1"]);
    });
});

// One hook runs both steps. So if the reset is killed, the next run begins with the departure again.
for (const [given, on, host, leave, members, nodes] of [
    [withWorker, onStacked, "w1", "leave", ["m1"], ["m1"]],
    [afterSteps(oneMaster, onStacked("m2", "join")), onStacked, "m2", "leave", ["m1"], ["m1"]],
    [afterSteps(oneMember, onExternal("e2", "join-etcd")), onExternal, "e2", "leave-etcd", ["e1"], []],
]) {
    const check = (cluster) => {
        assertWiped(cluster, host);
        assertConsistsOf(cluster, members, nodes);
    };
    describeChange(`reset: ${host}, whose departure is repeated`, {
        given: afterSteps(given, on(host, leave)),
        steps: on(host, "reset"),
        check,
        async takeBack(cluster) {
            await cluster.run(...on(host, leave, "reset"));
            check(cluster);
        },
    });
}

const snapshot = "var/lib/kubeadm-ha/snapshots/one.db";
const withSnapshot = situation(oneMaster, (cluster) => cluster.shell("m1", `install -D /etc/machine-id /${snapshot}`));
const destroyed = afterSteps(withSnapshot, onStacked("m1", "reset"));

describeChange("reset: a master that has not left", {
    given: withSnapshot,
    steps: onStacked("m1", "reset"),
    hasOutage: true,
    always: [/end_record\|present_settings/],
    check(cluster) {
        const host = cluster.host("m1");
        assertWiped(cluster, "m1");
        assert.equal(statSync(join(host.path, retained)).mode & 0o777, 0o700);
        assert.notDeepEqual(copiesOn(host), []);
        for (const copy of copiesOn(host)) {
            assert.match(
                cluster.shell("m1", `tar -tPf /${retained}/${copy}/files.tar`),
                /member\/snap\/db.*pki\/ca\.key/s,
            );
            assert.ok(host.has(`${retained}/${copy}/snapshots/one.db`));
        }
    },
});

describe("retained data", function () {
    this.timeout(120_000);

    it("starts a master again, and overwrites no node", async () => {
        const cluster = await destroyed();
        const undo = commandStep("m1", "undo-reset");
        await cluster.interrupt(undo, /cp --archive/);
        await cluster.run(undo);
        assertConsistsOf(cluster, ["m1"], ["m1"]);
        assert.ok(cluster.host("m1").has(snapshot));
        await assertRefused(cluster, [undo], /this host is a node/);
    });

    it("starts a member of an external etcd again", async () => {
        const cluster = await oneMember();
        assert.match(await cluster.run(...onExternal("e1", "reset")), /for 7 days in \S+retained/);
        await cluster.run(commandStep("e1", "undo-reset"));
        assertConsistsOf(cluster, ["e1"], []);
    });

    it("has etcd's data even if the static pods were moved away", async () => {
        const cluster = await oneMember();
        cluster.shell("e1", "rm /etc/kubernetes/manifests/*");
        await cluster.run(...onExternal("e1", "reset"));
        assert.match(cluster.shell("e1", `tar -tPf /${retained}/*/files.tar`), /member\/snap\/db/);
    });

    it("is deleted after seven days, with its timer", async () => {
        const cluster = await destroyed();
        // The simulated clock runs ahead with each step of the earlier tests.
        const day = Date.parse(copiesOn(cluster.host("m1"))[0].replace(/T.*/, "T12:00")) / 1000;
        for (const [days, left] of [
            [6, 1],
            [8, 0],
        ]) {
            cluster.shell(
                "m1",
                `CLOCK=${day + days * 86_400} bash $HOST_ROOT/scripts/step delete-retained --expired </dev/null`,
            );
            assert.equal(copiesOn(cluster.host("m1")).length, left);
            assert.equal(cluster.list("enabled").includes("m1.kubeadm-ha-retention.timer"), left > 0);
        }
    });

    it("is deleted at once by the command, and not kept with 'retainDataDays: 0'", async () => {
        const cluster = await destroyed();
        await cluster.run(commandStep("m1", "delete-retained"));
        assert.deepEqual(copiesOn(cluster.host("m1")), []);
        await oneMaster();
        await cluster.run(...stepsOf({ ...stacked(), retainDataDays: 0 })("m1", "prepare", "reset"));
        assert.deepEqual(copiesOn(cluster.host("m1")), []);
    });

    it("is not kept by a master that has left", async () => {
        const cluster = await oneMaster();
        await cluster.run(...onStacked("m2", "join", "leave", "reset"));
        assert.deepEqual(copiesOn(cluster.host("m2")), []);
    });
});
