import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { ConnectionProbe } from "../support/clients/connectionProbe";
import { holders, onMasters } from "../support/lab/loadBalancers";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

const masters = ["m1", "m2", "m3"];

describePart("load balancers on the masters", { hosts: [...masters, "w1"], version: from }, () => {
    let address: string;

    before(() => {
        address = onMasters().virtualIp.address;
    });

    it("are refused if another machine has the virtual IP address", async () => {
        await cluster.lab.ssh("w1", `ip address add ${address}/32 dev eth0`);
        cluster.change(onMasters());
        const words = `another machine has the virtual IP address ${address}`;
        assert.deepEqual(
            redFindings(),
            masters.map((name) => `${name}-lb: ${words}`),
        );
        await cluster.lab.ssh("w1", `ip address del ${address}/32 dev eth0`);
    });

    it("take the place of other load balancers in one run", async () => {
        cluster.up();
        assert.equal(cluster.stack.output("endpoint"), `${address}:8443`);
        assert.equal((await holders()).length, 1);
        await cluster.isSettled();
    });

    it("answer while Kubernetes is upgraded, without failed requests", async () => {
        await cluster.underWrites(() => cluster.up(atVersion(to)));
        await cluster.isUpgraded();
        assert.deepEqual(cluster.stack.plan(), []);
        assert.equal((await holders()).length, 1);
        assert.deepEqual(redFindings(), []);
    });

    it("answer after the host of the address has lost power", async () => {
        const [holder] = await holders();
        const probe = new ConnectionProbe(address, 8443);
        await sleep(1000);
        await cluster.lab.crash(holder);
        await sleep(10_000);
        console.log(`      (${probe.stop()} ms without an answer)`);
        assert.equal((await holders()).length, 1);
        await cluster.lab.start(holder);
        assert.deepEqual(cluster.readyNodes(), [...masters, "w1"]);
        assert.equal((await holders()).length, 1);
    });

    it("hand the address over when its host leaves the cluster", async () => {
        const [holder] = await holders();
        // Requests on the connections of that host fail.
        await cluster.underWrites(() => cluster.upWithHosts({ [holder]: null }), undefined, /./);
        await cluster.hasItsHosts();
        assert.equal((await holders()).length, 1);
        cluster.upWithHosts({ [holder]: {} });
        await cluster.hasItsHosts();
    });

    it("are removed with a lost master, and come with a new one", async () => {
        const [holder] = await holders();
        await cluster.lose(holder);
        await sleep(15_000); // the address moves, and etcd may have to elect a leader
        cluster.noticesLossOf(holder);
        cluster.upWithHosts({ [holder]: { lost: true } });
        cluster.upWithHosts({ [holder]: null });
        await cluster.add(holder);
        cluster.up();
        await cluster.isSettled();
    });

    function redFindings(): string[] {
        const found = cluster.stack
            .check()
            .reports.flatMap(({ name, findings }) =>
                findings.filter(({ level }) => level === "red").map(({ words }) => `${name}: ${words}`),
            );
        return found.sort();
    }
});
