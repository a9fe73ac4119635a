import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { ConnectionProbe } from "../support/clients/connectionProbe";
import { Writer } from "../support/clients/writer";
import { LabCluster } from "../support/lab/labCluster";
import { countReboots, offerPatches, patchedVersions, versionsOn } from "../support/lab/patches";

describe("patches and reboots @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const [balancers, masters, workers] = [
        ["lb", "lb2"],
        ["m1", "m2", "m3"],
        ["w1", "w2"],
    ];
    const hosts = [...balancers, ...masters, ...workers];
    const withKernel = ["lb", ...masters, "w1"];
    let cluster: LabCluster;
    let address: string;
    let gates: string;
    let reboots: () => Promise<Record<string, number>>;

    before(async () => {
        cluster = new LabCluster("patches");
        await cluster.lab.up(hosts);
        address = cluster.lab.host("lb").address.replace(/\d+$/, "100");
        gates = join(cluster.stack.folder, "gates");
        reboots = await countReboots(cluster.lab, hosts);
    });
    after(() => cluster?.remove());

    it("do not happen in a new cluster", async () => {
        declare({ generation: 1, reboot: "always" });
        assert.doesNotMatch(cluster.stack.upOrThrow().output, /Maintenance round/);
        assert.deepEqual(new Set(Object.values(await reboots())), new Set([0]));
        assert.ok(!existsSync(gates));
        assert.deepEqual(cluster.readyNodes(), [...masters, ...workers]);
    });

    it("go on after an interruption, and lose no acknowledged write", async () => {
        await Promise.all(hosts.map((host) => offerPatches(cluster.lab, host, { kernel: withKernel.includes(host) })));
        declare({ generation: 2 });
        const writer = await Writer.start(cluster.kubeconfigFile());
        const probe = new ConnectionProbe(address);
        let output: string;
        try {
            output = await cluster.upCutOff("m2", "patch", "of its packages");
            const again = await cluster.stack.upWatched();
            assert.equal(again.status, 0, again.output);
            output += again.output;
        } finally {
            const gap = probe.stop();
            const { writes, failures, violations } = await writer.stop();
            console.log(`      (${writes} writes, ${failures.length} requests failed, ${gap} ms without an answer)`);
            console.log(failures.map((failure) => `      ${failure}`).join("\n"));
            assert.deepEqual(violations, []);
        }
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
        await cluster.consistsOf(masters, workers);
        assert.doesNotMatch(cluster.kubectl("get", "nodes"), /SchedulingDisabled/);
        assert.doesNotMatch(cluster.stack.status().output, /needs a reboot/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function declare(maintenance: ClusterConfig["maintenance"]): void {
        const note = (name: string) => `echo "${name} $MAINTENANCE_GENERATION" >>${gates}`;
        cluster.stack.configure({
            cluster: cluster.config(masters, workers, {
                ...cluster.behindSecondLoadBalancer(),
                endpoint: undefined,
                virtualIp: { address },
                upgrade: { maxUnavailable: 2, before: note("before"), after: note("$NODE") },
                maintenance,
            }),
        });
    }
});
