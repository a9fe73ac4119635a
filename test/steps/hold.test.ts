import { strict as assert } from "node:assert";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { assertConsistsOf, assertRefused, assertWiped } from "../support/steps/checks";
import { stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { afterSteps, onExternal, oneMaster, oneMember, onStacked, situation } from "../support/steps/situations";
import { commandStep, stepsOf } from "../support/steps/steps";

const retained = "var/lib/kubeadm-ha/retained";
const copiesOn = (host) => (host.has(retained) ? readdirSync(join(host.path, retained)) : []);
const withArgs = ([step], ...args) => ({ ...step, input: async () => ({ ...(await step.input({})), args }) });
const forBoth = (host, step) => ["leave", "reset"].map((last) => withArgs(onStacked(host, step), host, last));

const guarded = (host, ...names) => onStacked(host, ...names).map((step) => ({ ...step, keepsHolds: true }));

describe("holds", function () {
    this.timeout(120_000);

    const held = afterSteps(oneMaster, forBoth("m1", "hold"), forBoth("w1", "hold"), guarded("w1", "join"));

    it("skip the reset and refuse the departure of a configured host", async () => {
        const cluster = await held();
        const before = cluster.save();
        assert.match(await cluster.run(...guarded("m1", "reset")), /skips reset/);
        assert.deepEqual(cluster.changes(before), []);
        await assertRefused(cluster, guarded("w1", "leave"), /still in the configuration, as w1/);
    });

    it("stay if the connection ends before the input, or another name is released", async () => {
        const cluster = await held();
        await cluster.run(withArgs(guarded("m1", "release"), "former", "reset"));
        await cluster.run({
            host: "m1",
            name: "reset",
            keepsHolds: true,
            input: async () => ({ args: [], stdin: "" }),
        });
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
    });

    it("end with a release, a confirmed recovery, or a command on the host", async () => {
        for (const remove of [
            (cluster) => cluster.run(...forBoth("w1", "release"), ...guarded("w1", "release", "leave", "reset")),
            (cluster) => cluster.run(withArgs(guarded("w1", "reset"), "--confirmed")),
            (cluster) => cluster.shell("w1", "bash $HOST_ROOT/scripts/step reset </dev/null"),
        ]) {
            const cluster = await held();
            await remove(cluster);
            assertWiped(cluster, "w1");
        }
    });

    it("that have not run make a node refuse, but not a host that is only prepared", async () => {
        const cluster = await oneMaster();
        await cluster.run(...guarded("m2", "reset"));
        assertWiped(cluster, "m2");
        await assertRefused(cluster, guarded("m1", "reset"), /cannot tell.*step release - reset/s);
        await cluster.run(withArgs(guarded("m1", "release"), "-", "reset"), ...guarded("m1", "reset"));
        assertWiped(cluster, "m1");
    });
});

describe("reset of a worker that has not left", function () {
    this.timeout(120_000);

    const releaseReset = withArgs(guarded("w1", "release"), "w1", "reset");

    for (const joined of [false, true]) {
        it(`deletes its Node if Pulumi never had its departure, after a ${joined ? "finished" : "failed"} join`, async () => {
            const cluster = await oneMaster();
            const [step] = onStacked("w1", "join");
            await (joined ? cluster.run(step) : cluster.interrupt(step, /\|mark_joined\|/));
            assert.deepEqual(cluster.nodes, ["m1", "w1"]);
            await cluster.run(releaseReset, ...guarded("w1", "reset"));
            assertConsistsOf(cluster, ["m1"], ["m1"]);
            assertWiped(cluster, "w1");
        });
    }

    it("is not stopped by a cluster that does not answer", async () => {
        const cluster = await oneMaster();
        await cluster.run(...onStacked("w1", "join"));
        cluster.switchOff("m1");
        await cluster.run(releaseReset, ...guarded("w1", "reset"));
        assertWiped(cluster, "w1");
    });

    it("keeps its Node in a destroy, which can be undone", async () => {
        const cluster = await oneMaster();
        await cluster.run(...forBoth("w1", "hold"), ...onStacked("w1", "join"));
        await cluster.run(releaseReset, ...guarded("w1", "reset"));
        assertWiped(cluster, "w1");
        assert.deepEqual(cluster.nodes, ["m1", "w1"]);
    });
});

const snapshot = "var/lib/kubeadm-ha/snapshots/one.db";
const withSnapshot = situation(oneMaster, (cluster) => cluster.shell("m1", `install -D /etc/machine-id /${snapshot}`));
const destroyed = afterSteps(withSnapshot, onStacked("m1", "reset"));

describeChange("reset: a master that has not left", {
    given: withSnapshot,
    steps: onStacked("m1", "reset"),
    hasOutage: true,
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
