import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { ConnectionProbe } from "../support/clients/connectionProbe";
import { Writer } from "../support/clients/writer";
import { holders, virtualAddress, withVirtualIp } from "../support/lab/loadBalancers";
import { cluster, describePart } from "../support/lab/parts";

describePart("load balancers with a virtual IP address", { hosts: ["m1", "w1"] }, () => {
    const balancers = ["lb", "lb2"];
    const spare = "w3";
    const nodes = ["m1", "w1"];
    let address: string;

    before(async () => {
        await cluster.lab.up([...balancers, spare]);
        address = virtualAddress();
    });

    it("follow a single one without failed requests, and their address becomes the endpoint", async () => {
        await cluster.underWrites(() => cluster.up(withVirtualIp(balancers)));
        assert.equal((await holders()).length, 1);
        assert.equal(cluster.stack.output("endpoint"), `${address}:6443`);
        assert.deepEqual(cluster.readyNodes(), nodes);
        const { stdout } = await cluster.lab.ssh("w1", "grep server: /etc/kubernetes/kubelet.conf");
        assert.equal(stdout.trim(), `server: https://${address}:6443`);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("moves the address in 20 power cuts, and leaves it there", async () => {
        await measureMoves(20, (holder) => cluster.lab.crash(holder));
    });

    it("moves the address in an orderly way when its host shuts down", async () => {
        await measureMoves(2, (holder) => cluster.lab.stop(holder));
    });

    it("moves the address away from a host whose nginx is dead, or that reaches no API server", async () => {
        const master = cluster.lab.host("m1").address;
        for (const [fault, repair] of [
            ["systemctl stop kubeadm-ha-load-balancer", "systemctl start kubeadm-ha-load-balancer"],
            [`ip route add blackhole ${master}`, `ip route del blackhole ${master}`],
        ]) {
            const [holder] = await holders();
            const probe = new ConnectionProbe(address);
            await cluster.lab.ssh(holder, fault);
            await movesFrom(holder);
            console.log(`      (${fault}: ${probe.stop()} ms without an answer)`);
            await cluster.lab.ssh(holder, repair);
        }
    });

    it("has one holder after keepalived is killed, the network service restarts, or VRRP is blocked", async () => {
        const block = "iptables --insert INPUT --protocol vrrp --jump DROP";
        for (const [fault, repair] of [
            ["pkill -KILL keepalived", "true"],
            ["systemctl restart systemd-networkd", "true"],
            [block, block.replace("--insert", "--delete")],
        ]) {
            const [holder] = await holders();
            const probe = new ConnectionProbe(address);
            await sleep(1000);
            await cluster.lab.ssh(holder, fault);
            await sleep(5000);
            await cluster.lab.ssh(holder, repair);
            await sleep(3000);
            console.log(`      (${fault}: ${probe.stop()} ms without an answer)`);
            assert.equal((await holders()).length, 1, fault);
        }
    });

    it("keeps the address on one host while no API server runs", async () => {
        const before = await holders();
        await cluster.lab.stop("m1");
        await sleep(15_000);
        assert.deepEqual(await holders(), before);
        await cluster.lab.start("m1");
        await cluster.lab.ssh("m1", "until curl -skf https://127.0.0.1:6443/readyz; do sleep 1; done");
    });

    it("has one holder after both hosts boot at once", async () => {
        await Promise.all(balancers.map((name) => cluster.lab.crash(name)));
        await Promise.all(balancers.map((name) => cluster.lab.start(name)));
        for (let tries = 0; (await holders()).length !== 1; tries++) {
            assert.ok(tries < 60, `${await holders()}`);
            await sleep(500);
        }
        cluster.readyNodes();
    });

    it("hands the address over when its host leaves, and loses no acknowledged write", async () => {
        const [holder] = await holders();
        const writer = await Writer.start(cluster.kubeconfigFile());
        const probe = new ConnectionProbe(address);
        const staying = balancers.filter((name) => name !== holder);
        cluster.change(withVirtualIp(staying));
        const { status, output } = await cluster.stack.upWatched(); // the probe runs in this process
        assert.equal(status, 0, output);
        const gap = probe.stop();
        const { writes, failures, violations } = await writer.stop();
        console.log(`      (${writes} writes, ${failures.length} requests failed, ${gap} ms without an answer)`);
        assert.deepEqual(violations, []);
        assert.deepEqual(await holders(), staying);
        const { stdout } = await cluster.lab.ssh(
            holder,
            "ls /etc/kubeadm-ha /etc/systemd/system | grep -c virtual || true",
        );
        assert.equal(stdout.trim(), "0");
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("adds a load balancer, which does not take the address", async () => {
        const before = await holders();
        await cluster.underWrites(() => cluster.up(withVirtualIp(balancers)));
        assert.deepEqual(await holders(), before);
    });

    it("replaces the host of the address in one run", async () => {
        const [holder] = await holders();
        const [staying] = balancers.filter((name) => name !== holder);
        cluster.up(withVirtualIp([staying, spare]));
        assert.deepEqual(await holders(), [staying]);
        const { stdout } = await cluster.lab.ssh(spare, "systemctl is-active kubeadm-ha-virtual-ip");
        assert.equal(stdout.trim(), "active");
        cluster.up(withVirtualIp(balancers));
        assert.deepEqual(await holders(), [staying]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses a load balancer that receives no VRRP packets from the others", async () => {
        const [holder] = await holders();
        const [other] = balancers.filter((name) => name !== holder);
        cluster.up(withVirtualIp([holder]));
        await cluster.lab.ssh(other, "iptables --insert INPUT --protocol vrrp --jump DROP");
        cluster.change(withVirtualIp(balancers));
        cluster.upFails({}, /receives no VRRP packets .*allow IP protocol 112 between the load balancers/s);
        assert.deepEqual(await holders(), [holder]);
        await cluster.lab.ssh(other, "iptables --delete INPUT --protocol vrrp --jump DROP");
        cluster.stack.upOrThrow();
        assert.deepEqual(await holders(), [holder]);
    });

    it("removes a lost load balancer without a connection to it", async () => {
        const [holder] = await holders();
        await cluster.lab.crash(holder);
        cluster.up(withVirtualIp(balancers, holder));
        const staying = balancers.filter((name) => name !== holder);
        cluster.up(withVirtualIp(staying));
        assert.deepEqual(cluster.stack.plan(), []);
        assert.deepEqual(cluster.readyNodes(), nodes);
        await cluster.lab.start(holder); // with its old disk
        await sleep(15_000);
        assert.deepEqual(await holders(), staying);
        await cluster.lab.crash(holder);
    });

    it("gives the address up when the whole cluster is destroyed", async () => {
        cluster.destroy();
        assert.deepEqual(await holders(), []);
    });

    /** Waits until another load balancer has the address, and only that one. */
    async function movesFrom(holder: string): Promise<void> {
        for (let tries = 0; ; tries++) {
            const now = await holders();
            if (now.length === 1 && now[0] !== holder) {
                return;
            }
            assert.ok(tries < 100, `has the address: ${now}`);
            await sleep(200);
        }
    }

    /** Takes the holder away several times. Each time, another host gets the address, and keeps it afterwards. */
    async function measureMoves(times: number, takeAway: (holder: string) => Promise<void>): Promise<void> {
        const gaps: number[] = [];
        for (let time = 0; time < times; time++) {
            const [holder] = await holders();
            const probe = new ConnectionProbe(address);
            await sleep(500);
            await takeAway(holder);
            await movesFrom(holder);
            await sleep(1000);
            gaps.push(probe.stop());
            await cluster.lab.start(holder);
            await sleep(4000);
            assert.ok(!(await holders()).includes(holder), `${holder} took the address back`);
        }
        gaps.sort((one, other) => one - other);
        console.log(`      (without an answer: ${gaps.join(", ")} ms)`);
    }
});
