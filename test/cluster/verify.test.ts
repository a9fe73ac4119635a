import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Finding } from "../../cli/findings";
import type { Run } from "../support/engine/stack";
import { cluster, describePart } from "../support/lab/parts";

describePart("proof of the pod network", { hosts: ["m1", "w1", "w2"], creates: true }, () => {
    const inSystem = (...args: string[]): string => cluster.kubectl("--namespace=kube-system", ...args);

    before(async () => {
        // Or kubelet's connections would hang when the MTU is lowered, and no pod would start.
        await cluster.lab.ssh("w2", `ip route change ${cluster.lab.subnet}.0/24 dev eth0 proto kernel advmss 1360`);
        cluster.change({ profile: "cis" });
    });

    it("is preceded by 'check', which warns of what pods would lack", async () => {
        const rule = "FORWARD --jump REJECT";
        await cluster.lab.ssh("w1", `iptables --append ${rule}; ip route add 10.244.7.0/24 dev eth0`);
        const { reports } = cluster.stack.check();
        const found = reports.flatMap(({ name, findings }) => findings.map(({ words }) => `${name}: ${words}`));
        assertLines(
            found.filter((line) => /overlaps|forwarded|no route|CoreDNS|vxlan/.test(line)),
            [/^w1: its route to 10.244.7.0\/24 overlaps network.podSubnet/, /^w1: a rule in the chain FORWARD/],
        );
        await cluster.lab.ssh("w1", `iptables --delete ${rule}; ip route del 10.244.7.0/24`);
    });

    it("passes right after the cluster is created, and 'status' is green", () => {
        cluster.stack.upOrThrow();
        assertPasses();
        inSystem("rollout", "status", "deployment/coredns", "--timeout=120s");
        const { status, output } = cluster.stack.status();
        assert.equal(status, 0, output);
        assert.match(output, /^Pod network: flannel 3 of 3 ready, kube-proxy 3 of 3 ready, CoreDNS 2 of 2 ready$/m);
    });

    it("names the node whose firewall drops the tunnel's port", async () => {
        const rule = "INPUT --protocol udp --dport 8472 --jump DROP";
        await cluster.lab.ssh("w1", `iptables --insert ${rule}`);
        assertLines(failures(), [/^w1: its pod exchanges no packets with the pods on m1, w2 .*8472\/udp/]);
        await cluster.lab.ssh("w1", `iptables --delete ${rule}`);
    });

    it("names the node with a wrong MTU", async () => {
        await cluster.lab.ssh("w2", "ip link set eth0 mtu 1400");
        assertLines(failures(), [/^w2: packets of 1450 bytes are lost .* its network interface has an MTU of 1400/]);
        await cluster.lab.ssh("w2", "ip link set eth0 mtu 1500");
    });

    it("names the node without kube-proxy, as 'status' does", () => {
        const patch = (affinity: object | null): string =>
            inSystem(
                "patch",
                "daemonset/kube-proxy",
                "--patch",
                JSON.stringify({ spec: { updateStrategy: { type: "OnDelete" }, template: { spec: { affinity } } } }),
            );
        const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["w1"] }];
        patch({
            nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
            },
        });
        inSystem("wait", "--for=delete", "pods", "--selector=k8s-app=kube-proxy", "--field-selector=spec.nodeName=w1");
        assertLines(failures(), [/^w1: its pod does not reach a new Service .* no pod of kube-proxy$/]);
        assertLines(problemsIn(cluster.stack.status("--json")), [/^w1: has no pod of kube-proxy$/]);
        patch(null);
        inSystem("wait", "--for=jsonpath={.status.numberReady}=3", "daemonset/kube-proxy", "--timeout=120s");
    });

    it("reports dead DNS, as 'status' does", () => {
        inSystem("scale", "deployment/coredns", "--replicas=0");
        inSystem("wait", "--for=delete", "pods", "--selector=k8s-app=kube-dns", "--timeout=60s");
        assertLines(failures(), [/^: on all nodes, a pod does not resolve .* CoreDNS is scaled to zero/]);
        assertLines(problemsIn(cluster.stack.status("--json")), [/^: CoreDNS is scaled to zero/]);
    });

    it("removes its objects after Ctrl-C", async () => {
        assert.equal(await endedWhileProbing("SIGINT"), 130);
        assert.equal(objects(), "");
    });

    it("removes what a killed run has left, and passes with a tainted and a cordoned node", async () => {
        await endedWhileProbing("SIGKILL");
        assert.match(objects(), /^pod\//);
        inSystem("scale", "deployment/coredns", "--replicas=2");
        cluster.kubectl("cordon", "w1");
        cluster.kubectl("taint", "node", "w2", "example.com/only=some:NoExecute");
        assertPasses();
        cluster.kubectl("uncordon", "w1");
        cluster.kubectl("taint", "node", "w2", "example.com/only-");
        for (const node of ["m1", "w1", "w2"]) {
            await cluster.lab.ssh(
                node,
                "timeout 60 sh -c 'while systemctl list-units --all | grep -q kubeadm-ha-verify; do sleep 1; done'",
            );
        }
    });

    function assertPasses(): void {
        cluster.passesVerify();
        assert.equal(objects(), "");
    }

    function failures(): string[] {
        const found = problemsIn(cluster.stack.verify("--json", "--wait=6"));
        assert.equal(objects(), "");
        return found;
    }

    function objects(): string {
        return inSystem("get", "pods,services,networkpolicies", "--selector=kubeadm-ha/verify", "--output=name");
    }

    /** The probes go on for a minute, because DNS is dead. Returns the exit status. */
    async function endedWhileProbing(signal: NodeJS.Signals): Promise<number | null> {
        const { stack } = cluster;
        const run = spawn("node_modules/.bin/kubeadm-ha", ["verify", "--wait=60", "--stack", stack.name], {
            cwd: stack.programFolder,
            env: stack.environment(),
            stdio: ["ignore", "ignore", "pipe"],
        });
        run.stderr.on("data", (words: Buffer) => words.includes("Probes") && sleep(1000).then(() => run.kill(signal)));
        const [status] = await once(run, "close");
        return status;
    }
});

function problemsIn({ status, output }: Run): string[] {
    assert.equal(status, 2, output);
    const { problems } = JSON.parse(output) as { problems: Record<string, Finding[]> };
    return Object.entries(problems).flatMap(([name, found]) => found.map(({ words }) => `${name}: ${words}`));
}

function assertLines(lines: string[], wanted: RegExp[]): void {
    assert.equal(lines.length, wanted.length, lines.join("\n"));
    for (const [index, pattern] of wanted.entries()) {
        assert.match(lines[index], pattern);
    }
}
