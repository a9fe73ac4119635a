import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { testImage } from "../support/lab/testImage";
import { UserCluster } from "../support/lab/userCluster";

const masters = ["m1", "m2", "m3"];
const forwardService = "kubeadm-ha-load-balancer-forward";

describe("three machines on a bad day @long", function () {
    this.timeout(900_000);

    let cluster: UserCluster;
    let address: string;
    const on = async (name: string, command: string) => (await cluster.lab.ssh(name, command)).stdout.trim();
    const healthLog = (name: string) => on(name, "journalctl --unit kubeadm-ha-health-check --output cat");

    before(async () => {
        cluster = new UserCluster("bad");
        await cluster.init(masters);
        address = `${cluster.lab.subnet}.100`;
        for (const name of masters) {
            await on(name, "systemd-run --unit application /usr/sbin/sshd -D -e -p 30022 -o PidFile=none");
        }
        cluster.up({
            loadBalancer: undefined,
            endpoint: undefined,
            virtualIp: { address },
            masters: cluster.settings.masters.map((master) => ({ ...master, taints: [] })),
            forward: [{ port: 2222, nodePort: 30022 }],
        });
    });
    after(() => cluster?.remove());

    it("check a forwarded SSH server without a connection that it counts", async () => {
        const lines = () => on("m1", "journalctl --unit application --output cat | wc -l").then(Number);
        const before = await lines();
        await sleep(10_000);
        // Three load balancers have probed it ten times each. On a busy machine, a handshake may end before the reset.
        assert.ok((await lines()) - before <= 4, await on("m1", "journalctl --unit application --lines 20"));
        assert.match(await greeting(), /^SSH-2/);
    });

    it("keep an SSH session and the same processes of nginx, while each node stops answering in turn", async () => {
        const balancer = await holder();
        const processes = () => on(balancer, `pgrep --parent $(systemctl show -P MainPID ${forwardService})`);
        const first = await processes();
        const options = ["-F/dev/null", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null"];
        const key = `-i${cluster.settings.ssh.privateKeyFile}`;
        const session = spawn("ssh", [...options, key, "-p2222", `lab@${address}`, "cat"]);
        const echoes = async (words: string) => {
            session.stdin.write(words);
            assert.equal(String(await once(session.stdout, "data", { signal: AbortSignal.timeout(30_000) })), words);
        };
        try {
            await echoes("first");
            for (const name of masters) {
                // As kube-proxy does for a Service with externalTrafficPolicy: Local, on a node without its pod.
                const rule = "INPUT --protocol tcp --dport 30022 --syn --jump DROP";
                await on(name, `iptables --insert ${rule}`);
                const silence = `${cluster.addressOf(name)}:30022 does not answer`;
                await until(async () => (await healthLog(balancer)).includes(silence));
                await on(name, `iptables --delete ${rule}`);
                await echoes(name);
            }
        } finally {
            session.kill();
        }
        assert.equal(await processes(), first);
    });

    it("forward again after the nginx of the application ports was killed on all of them", async () => {
        await Promise.all(masters.map((name) => on(name, `systemctl kill --signal=KILL ${forwardService}`)));
        await until(async () => (await greeting()).startsWith("SSH-2"));
        for (const name of masters) {
            await until(async () => (await on(name, "ss --no-header --listening --tcp sport = :2222")) !== "");
        }
    });

    it("name a pod that takes a port of a load balancer", async () => {
        const container = { name: "edge", image: testImage, imagePullPolicy: "Never", command: ["false"] };
        const spec = {
            nodeName: "m2",
            hostNetwork: true,
            containers: [{ ...container, ports: [{ containerPort: 8443 }] }],
        };
        cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "edge" }, spec }));
        cluster.kubectl("wait", "pod/edge", "--for=jsonpath={.status.containerStatuses[0].containerID}");
        const { status, stdout } = cluster.stack.command("status");
        cluster.kubectl("delete", "pod/edge");
        assert.match(stdout.replaceAll(/\s+/g, " "), /the pod default\/edge takes port 8443 of this host/);
        assert.equal(status, 2);
    });

    it("move the address away from a dead nginx of the application ports, unless all are dead", async () => {
        const first = await holder();
        await on(first, `systemctl stop ${forwardService}`);
        const began = Date.now();
        await until(async () => (await greeting()).startsWith("SSH-2"));
        console.log(`      (the port has answered again after ${Date.now() - began} ms)`);
        assert.notEqual(await holder(), first);
        await Promise.all(masters.map((name) => on(name, `systemctl stop ${forwardService}`)));
        await sleep(10_000);
        assert.ok(await holder());
        assert.equal(cluster.kubectl("get", "--raw=/readyz"), "ok");
        await Promise.all(masters.map((name) => on(name, `systemctl start ${forwardService}`)));
    });

    it("restart one master at a time, although two commands repair them at once", async () => {
        const edited = ["m2", "m3"];
        for (const name of edited) {
            await on(name, "echo '# by hand' >>/etc/kubernetes/manifests/kube-scheduler.yaml");
        }
        // Each holds the lock of the stack for a moment, to see that no run is under way.
        const outputs = await Promise.all([repair("m2"), sleep(5000, "m3").then(repair)]);
        assert.match(outputs.join(), /waits for the step repair on m[23]/);
        const periods = await Promise.all(
            edited.map(async (name) => {
                const log = await on(name, "cat /var/log/kubeadm-ha/repair.log");
                return [/^(\S+) \$ systemctl stop kubelet/m, /^(\S+) > is repaired/m].map((one) => one.exec(log)[1]);
            }),
        );
        const times = periods.sort().flat();
        assert.deepEqual(times, times.toSorted());
        assert.deepEqual(cluster.readyNodes(), masters);
    });

    it("close the connections to a master that is cut off, so that no other Node becomes NotReady", async () => {
        const balancer = await holder();
        const open = (name: string) =>
            on(balancer, `ss --no-header --tcp state established dst ${cluster.addressOf(name)}:6443`);
        const victim = masters.find((name) => name !== balancer);
        // least_conn gives each master some of these. A connection that sends nothing is closed only after a minute.
        const port = Number(new URL(cluster.kubectl("config", "view", "-o=jsonpath={..server}")).port);
        const clients = Array.from({ length: 60 }, () => connect(port, address).on("error", () => {}));
        await until(async () => (await open(victim)) !== "");
        await cluster.lab.cut(victim);
        const began = Date.now();
        await until(async () => (await healthLog(balancer)).includes(`${cluster.addressOf(victim)}:6443 is silent`));
        console.log(`      (closed after ${Date.now() - began} ms)`);
        assert.equal(await open(victim), "");
        for (const client of clients) {
            client.destroy();
        }
        const fields = 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}';
        const conditions = () => cluster.kubectl("get", "nodes", "--output", fields);
        await until(async () => conditions().includes("Unknown"));
        await sleep(15_000); // the leases of the other nodes are up to 10 s younger
        assert.equal(conditions(), masters.map((name) => (name === victim ? "Unknown" : "True")).join(" "));
        await cluster.lab.heal(victim);
    });

    async function repair(name: string): Promise<string> {
        const done = `${name}: is repaired`;
        return (await cluster.stack.interrupted("repair", [name, "--yes"], done, async () => {})).output;
    }

    async function holder(): Promise<string | undefined> {
        const shown = await Promise.all(masters.map((name) => on(name, `ip -o address show to ${address}`)));
        return masters.find((_, index) => shown[index]);
    }

    async function greeting(): Promise<string> {
        const socket = connect(2222, address);
        const answer = once(socket, "data", { signal: AbortSignal.timeout(1000) });
        return answer.then(String, () => "").finally(() => socket.destroy());
    }

    async function until(holds: () => Promise<boolean>): Promise<void> {
        for (let tries = 0; !(await holds()); tries++) {
            assert.ok(tries < 400, `in vain: ${holds}`);
            await sleep(200);
        }
    }
});
