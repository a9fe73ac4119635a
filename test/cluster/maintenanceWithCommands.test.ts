import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { ConnectionProbe } from "../support/clients/connectionProbe";
import { Writer } from "../support/clients/writer";
import { LabCluster } from "../support/lab/labCluster";
import { countReboots, offerPatches, offerRpmPatches } from "../support/lab/patches";
import { upFromDnfTree } from "../support/lab/rockyHost";

describe("patches and reboots with runner: command, load balancers on the masters and external etcd @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const masters = ["m1", "m2"];
    let cluster: LabCluster;
    let address: string;
    let reboots: () => Promise<Record<string, number>>;

    before(async () => {
        cluster = new LabCluster("patches-cmd");
        cluster.runner = "command";
        await upFromDnfTree(cluster.lab, ["e1"]);
        await cluster.lab.up(masters);
        address = cluster.lab.host("lb").address.replace(/\d+$/, "100");
        reboots = await countReboots(cluster.lab, ["e1", ...masters]);
        declare();
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("are shown by status if a host of the RHEL family needs them", async () => {
        await offerRpmPatches(cluster.lab, "e1", ["containerd.io", "glibc"]);
        assert.match(cluster.stack.status().output, /e1: needs a reboot for glibc/);
    });

    it("stop at a host that does not return in time", async () => {
        await Promise.all(masters.map((host) => offerPatches(cluster.lab, host)));
        const dropIn = "/etc/systemd/system/ssh.service.d";
        await cluster.lab.ssh("e1", `mkdir -p ${dropIn} && cat >${dropIn}/late.conf`, {
            stdin: "[Service]\nExecStartPre=/bin/sleep 55\n",
        });
        declare({ generation: 1, rebootTimeoutSeconds: 30 });
        const { status, output } = await cluster.stack.upWatched();
        assert.notEqual(status, 0, output);
        assert.match(output, /etcd has fewer than three members/);
        assert.match(output, /e1: upgrades 1 of its packages/);
        assert.match(output, /after \d+ failed attempts/);
        assert.doesNotMatch(output, /m1: drains/);
    });

    it("go on when it is back, and reboot each host once", async () => {
        await cluster.lab.start("e1");
        declare({ generation: 1 });
        await cluster.lab.ssh(
            "m1",
            "timeout 120 sh -c 'until curl -fsk https://127.0.0.1:6443/readyz; do sleep 1; done'",
        );
        const writer = await Writer.start(cluster.kubeconfigFile());
        const probe = new ConnectionProbe(address, 8443);
        const { status, output } = await cluster.stack.upWatched();
        const gap = probe.stop();
        const { writes, failures, violations } = await writer.stop();
        console.log(`      (${writes} writes, ${failures.length} requests failed, ${gap} ms without an answer)`);
        assert.equal(status, 0, output);
        assert.deepEqual(violations, []);
        assert.match(output, /m2: hands over the virtual IP address/);
        assert.deepEqual(await reboots(), { e1: 1, m1: 1, m2: 1 });
        const { stdout } = await cluster.lab.ssh("e1", "rpm --query containerd.io glibc");
        assert.equal(stdout, "containerd.io-1-1.noarch\nglibc-2-1.noarch\n");
    });

    it("leave a healthy cluster, and an empty plan", () => {
        assert.deepEqual(cluster.readyNodes(), masters);
        assert.doesNotMatch(cluster.kubectl("get", "nodes"), /SchedulingDisabled/);
        assert.doesNotMatch(cluster.stack.status().output, /needs a reboot/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function declare(maintenance?: ClusterConfig["maintenance"]): void {
        cluster.stack.configure({
            cluster: cluster.config(masters, [], {
                loadBalancer: undefined,
                virtualIp: { address },
                etcd: { topology: "external", hosts: [{ name: "e1", host: cluster.lab.host("e1").address }] },
                maintenance,
            }),
        });
    }
});
