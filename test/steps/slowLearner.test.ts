import { strict as assert } from "node:assert";
import { assertConsistsOf } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { stacked } from "../support/steps/configs";
import { oneMaster, onStacked, situation } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const [join] = onStacked("m2", "join");
/** It is another one for each member that is added. */
const token = (cluster: Cluster): string => cluster.read("members/m2").split(" ")[1];

describe("a master whose learner needs long for etcd's data", function () {
    this.timeout(300_000);

    const catchingUp = situation(oneMaster, (cluster) => cluster.interrupt(join, /promotion of the learner/));

    it("keeps the learner in a second run, and waits for it", async () => {
        const cluster = await catchingUp();
        const before = token(cluster);
        cluster.shell("m2", 'echo 8 >"$SANDBOX/cluster/lacking.m2"');
        const said = await cluster.run(join);
        assert.equal(token(cluster), before);
        assert.match(said, /is catching up, and has \d+ MiB/);
        assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2"]);
        assert.equal(cluster.read("learner"), "");
    });

    it("begins anew with other settings", async () => {
        const cluster = await catchingUp();
        const before = token(cluster);
        const kubeadm = { patches: { "etcd.yaml": "metadata: { labels: { disk: fast } }\n" } };
        await cluster.run(...stepsOf(stacked({ hosts: { m2: { kubeadm } } }))("m2", "prepare", "join"));
        assert.notEqual(token(cluster), before);
        assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2"]);
    });

    it("begins anew in the same run if kubeadm cannot continue", async () => {
        const cluster = await catchingUp();
        cluster.shell("m2", ": >/etc/kubernetes/pki/ca.key");
        assert.match(await cluster.run(join), /continues its join.*cleans up after an interrupted join/s);
        assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2"]);
    });

    it("begins anew in the same run if the learner still gets no data", async () => {
        const cluster = await catchingUp();
        cluster.shell("m2", "echo other >/var/lib/etcd/member/token");
        // Its container runs, although the leader sends it nothing.
        const crictl = `[[ $* != "ps --pod etcd."* ]] || { head -n 1 "$SANDBOX/cluster/pods/m2.etcd"; exit; }`;
        cluster.shell("m2", `sed -i '1a ${crictl}' /usr/local/bin/crictl`);
        assert.match(await cluster.run(join), /continues its join.*cleans up after an interrupted join/s);
        assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2"]);
    });

    it("lets a further master wait for as long as the learner gets data", async () => {
        const cluster = await catchingUp();
        await cluster.run(...onStacked("m3", "prepare"));
        let minutes = 0;
        const { status, stderr } = await cluster.attempt(onStacked("m3", "join")[0], (point) => {
            if (point.includes("|learner_progress|")) {
                const progress = ++minutes < 10 ? `echo ${minutes} >learner` : "sed -i s/learner/voter/ members/m2";
                cluster.shell("m2", `cd "$SANDBOX/cluster"; ${progress}`);
            }
        });
        assert.equal(status, 0, stderr);
        assert.deepEqual(cluster.members, ["m1", "m2", "m3"]);
    });

    it("is named by a further master if the learner gets no more data", async () => {
        const cluster = await catchingUp();
        await cluster.run(...onStacked("m3", "prepare"));
        const { stderr } = await cluster.attempt(onStacked("m3", "join")[0]);
        assert.match(stderr, /etcd accepts one new member at a time, and that of m2 gets no more data/);
    });
});
