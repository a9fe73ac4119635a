import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ConnectionProbe } from "../support/clients/connectionProbe";
import { brokenConnection, virtualAddress, withVirtualIp } from "../support/lab/loadBalancers";
import { cluster, describePart } from "../support/lab/parts";
import { countReboots, offerPatches, patchedVersions, versionsOn } from "../support/lab/patches";
import { from } from "../support/lab/upgradeCluster";

const masters = ["m1", "m2", "m3"];
const workers = ["w1", "w2"];

describePart("patches and reboots", { hosts: [...masters, ...workers], version: from, creates: true }, () => {
    const hosts = ["lb", "lb2", ...masters, ...workers];
    const withKernel = ["lb", ...masters, "w1"];
    let gates: string;
    let reboots: () => Promise<Record<string, number>>;

    it("do not happen in a new cluster", async () => {
        await cluster.lab.up(hosts);
        reboots = await countReboots(cluster.lab, hosts);
        gates = join(cluster.stack.folder, "gates");
        const note = (name: string) => `echo "${name} $MAINTENANCE_GENERATION" >>${gates}`;
        const upgrade = { maxUnavailable: 2, before: note("before"), after: note("$NODE") };
        cluster.change({ ...withVirtualIp(), profile: "cis", upgrade });
        assert.doesNotMatch(cluster.up({ maintenance: { generation: 1, reboot: "always" } }), /Maintenance round/);
        assert.deepEqual(new Set(Object.values(await reboots())), new Set([0]));
        assert.ok(!existsSync(gates));
        assert.deepEqual(cluster.readyNodes(), [...masters, ...workers]);
    });

    it("go on after an interruption, and lose no acknowledged write", async () => {
        await Promise.all(hosts.map((host) => offerPatches(cluster.lab, host, { kernel: withKernel.includes(host) })));
        cluster.change({ maintenance: { generation: 2 } });
        let output: string;
        const round = async () => {
            const probe = new ConnectionProbe(virtualAddress());
            try {
                output = await cluster.upCutOff("m2", "patch", "of its packages");
                const again = await cluster.stack.upWatched();
                assert.equal(again.status, 0, again.output);
                output += again.output;
            } finally {
                console.log(`      (${probe.stop()} ms without an answer)`);
            }
        };
        await cluster.underWrites(round, undefined, brokenConnection);
        assert.match(output, /Maintenance round 2 .*: m1, m2, m3 \(one at a time\); then w1, w2 \(2 at a time\)/);
        assert.match(output, /Maintenance round 2 .*: m2, m3 \(one at a time\)/);
        assert.match(output, /lb2: hands over the virtual IP address/);
        assert.match(output, /lb2: restarts kubeadm-ha-load-balancer/);
    });

    it("have rebooted the hosts with a new kernel once, and kept Kubernetes and changed configuration files", async () => {
        assert.deepEqual(await reboots(), Object.fromEntries(hosts.map((host) => [host, +withKernel.includes(host)])));
        for (const host of [...masters, ...workers]) {
            assert.equal(await versionsOn(cluster.lab, host), patchedVersions, host);
            assert.equal((await cluster.lab.ssh(host, "cat /etc/lab-settings")).stdout, "the user's\n");
        }
        assert.match(await versionsOn(cluster.lab, "lb"), /lab-settings 2/);
    });

    it("have run the user's commands once", () => {
        const expected = ["before", ...masters, ...workers].map((name) => `${name} 2`);
        assert.deepEqual(readFileSync(gates, "utf8").trim().split("\n").sort(), expected);
    });

    it("leave a healthy cluster, and an empty plan", async () => {
        await cluster.isSettled();
        assert.doesNotMatch(cluster.kubectl("get", "nodes"), /SchedulingDisabled/);
        assert.doesNotMatch(cluster.stack.status().output, /needs a reboot/);
    });
});
