import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { ConnectionProbe } from "../support/clients/connectionProbe";
import { Writer } from "../support/clients/writer";
import { LabCluster } from "../support/lab/labCluster";

describe("load balancers with a virtual IP address @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const balancers = ["lb", "lb2"];
    const spare = "w3";
    const nodes = ["m1", "w1"];
    let cluster: LabCluster;
    let address: string;

    before(async () => {
        cluster = new LabCluster("vip");
        await cluster.lab.up([...balancers, spare, ...nodes]);
        address = cluster.lab.host("lb").address.replace(/\d+$/, "100");
        cluster.stack.configure({ cluster: cluster.config(["m1"], ["w1"]) });
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("follow a single one without failed requests, and their address becomes the endpoint", async () => {
        declare(balancers);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        assert.equal((await holders()).length, 1);
        assert.equal(cluster.stack.output("endpoint"), `${address}:6443`);
        assert.deepEqual(cluster.readyNodes(), nodes);
        const { stdout } = await cluster.lab.ssh("w1", "grep server: /etc/kubernetes/kubelet.conf");
        assert.equal(stdout.trim(), `server: https://${address}:6443`);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("moves the address when its host loses power, and leaves it there", async () => {
        await measureMoves(1, (holder) => cluster.lab.crash(holder));
    });

    it("moves the address in 20 power cuts", async () => {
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
        declare(staying);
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
        declare(balancers);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        assert.deepEqual(await holders(), before);
    });

    it("replaces the host of the address in one run", async () => {
        const [holder] = await holders();
        const [staying] = balancers.filter((name) => name !== holder);
        declare([staying, spare]);
        cluster.stack.upOrThrow();
        assert.deepEqual(await holders(), [staying]);
        const { stdout } = await cluster.lab.ssh(spare, "systemctl is-active kubeadm-ha-virtual-ip");
        assert.equal(stdout.trim(), "active");
        declare(balancers);
        cluster.stack.upOrThrow();
        assert.deepEqual(await holders(), [staying]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses a load balancer that receives no VRRP packets from the others", async () => {
        const [holder] = await holders();
        const [other] = balancers.filter((name) => name !== holder);
        declare([holder]);
        cluster.stack.upOrThrow();
        await cluster.lab.ssh(other, "iptables --insert INPUT --protocol vrrp --jump DROP");
        declare(balancers);
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, /receives no VRRP packets .*allow IP protocol 112 between the load balancers/s);
        assert.deepEqual(await holders(), [holder]);
        await cluster.lab.ssh(other, "iptables --delete INPUT --protocol vrrp --jump DROP");
        cluster.stack.upOrThrow();
        assert.deepEqual(await holders(), [holder]);
    });

    it("removes a lost load balancer without a connection to it", async () => {
        const [holder] = await holders();
        await cluster.lab.crash(holder);
        declare(balancers, [holder]);
        cluster.stack.upOrThrow();
        const staying = balancers.filter((name) => name !== holder);
        declare(staying);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
        assert.deepEqual(cluster.readyNodes(), nodes);
        await cluster.lab.start(holder); // with its old disk
        await sleep(15_000);
        assert.deepEqual(await holders(), staying);
        await cluster.lab.crash(holder);
    });

    it("gives the address up when the whole cluster is destroyed", async () => {
        cluster.stack.destroyOrThrow();
        assert.deepEqual(await holders(), []);
    });

    function declare(names: string[], lost: string[] = []): void {
        const loadBalancers = names.map((name) => ({
            name,
            host: cluster.lab.host(name).address,
            lost: lost.includes(name),
        }));
        const changes = { loadBalancer: undefined, loadBalancers, virtualIp: { address } };
        cluster.stack.configure({ cluster: cluster.config(["m1"], ["w1"], changes) });
    }

    /** Hosts that have the virtual IP address. */
    async function holders(): Promise<string[]> {
        const on = cluster.hostsOn();
        const found = [...balancers, spare]
            .filter((name) => on.includes(name))
            .map(async (name) => {
                const { stdout } = await cluster.lab.ssh(name, `ip -o -4 address show to ${address}`);
                return stdout ? [name] : [];
            });
        return (await Promise.all(found)).flat();
    }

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
