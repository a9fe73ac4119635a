import { strict as assert } from "node:assert";
import { inOrder } from "../../../cli/findings";
import { inWords } from "../../../cli/verify/inWords";
import { judge } from "../../../cli/verify/judgement";
import { probesOf } from "../../../cli/verify/probes";
import type { Job, RunScript } from "../../../cli/verify/scripts";
import { type Verification, Verifier } from "../../../cli/verify/verify";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

/** Answers as the scripts in hosts/verify do. */
class Cluster {
    readonly actions: string[] = [];
    readonly ending = new AbortController();
    probes = 0;
    /** Result of a probe, if it is not "ok". `to` is the node of another pod. */
    fault: (kind: string, from: string, to?: string) => string | false = () => false;
    /** Replaces the outcome of a script. */
    outcome: (action: string, host: string) => { failed: string } | { stdout: string } | false = () => false;
    edit = (line: string): string => line;
    mtus: Record<string, number> = {};
    notReady: string[] = [];
    withoutAddress: string[] = [];
    workloads = [
        "addon DaemonSet kube-flannel kube-flannel-ds",
        "proxy DaemonSet kube-system kube-proxy",
        "dns Deployment kube-system coredns",
    ];
    /** Nodes whose pod the Service selects. */
    backEnds: string[] = [];
    private withPods: string[] = [];

    constructor(readonly nodes: string[]) {}

    verify(changes = {}): Promise<Verification> {
        const hosts = this.nodes.map((name, index) => ({ name, host: `192.0.2.${index + 20}` }));
        const [masters, workers] = ["m", "w"].map((letter) => hosts.filter(({ name }) => name.startsWith(letter)));
        const run: RunScript = async (_, jobs) =>
            jobs.map((job) => {
                this.actions.push(`${job.settings.ACTION} ${job.host}`);
                return (
                    this.outcome(job.settings.ACTION, job.host) || {
                        stdout: this.answer(job).map(this.edit).join("\n"),
                    }
                );
            });
        const plan = planCluster(smallCluster({ masters, workers, ...changes }));
        return new Verifier(plan, { patience: 0, run, say: () => {}, signal: this.ending.signal }).verify();
    }

    async findings(changes = {}): Promise<string[]> {
        return inOrder(judge(await this.verify(changes))).map(({ name, words }) => `${name}: ${words}`);
    }

    private answer({ host, settings }: Job): string[] {
        const count = this.nodes.length;
        switch (settings.ACTION) {
            case "look":
                return [
                    ...this.nodes.map(
                        (name) => `node\t${name}\tv1.37.2\t\t\t${this.notReady.includes(name) ? "" : "\tReady"}`,
                    ),
                    ...this.workloads.map((one) => `workload ${one} ${count} ${count}`.replaceAll(" ", "\t")),
                    "fact\tpod-network\tread",
                ];
            case "create": {
                const selector = Object.entries(JSON.parse(settings.SERVICE).spec.selector);
                this.backEnds = JSON.parse(settings.OBJECTS)
                    .items.filter(({ metadata }) => selector.every(([key, value]) => metadata.labels[key] === value))
                    .flatMap(({ spec }) => spec.nodeName ?? []);
                this.withPods = JSON.parse(settings.OBJECTS).items.flatMap(
                    ({ spec }: { spec: { nodeName?: string } }) => spec.nodeName ?? [],
                );
                return [];
            }
            case "list":
                return [
                    ...this.withPods.map(
                        (name, index) =>
                            `pod\tp-${name}\t${name}\tuid\t${this.withoutAddress.includes(name) ? "" : `10.244.${index}.2 `}\t192.0.2.1\t`,
                    ),
                    ...this.withoutAddress.map((name) => `event\tp-${name}\t"plugin type=\\"flannel\\" failed"`),
                    `service\tkubeadm-ha-verify-${settings.RUN}\t10.96.0.7 `,
                    "service\tkubernetes\t10.96.0.1 ",
                ];
            case "listen":
                return [String(this.mtus[host] ?? 1500)];
            case "probe":
                return settings.PROBES.split("\n").map((line, index) => {
                    const [kind, , , , peer] = line.split(" ");
                    this.probes++;
                    return `${index}\t${this.fault(kind, host, kind === "pod" ? peer : undefined) || "ok"}`;
                });
            default:
                return [];
        }
    }
}

describe("verify", () => {
    const lost = "failed\tno answer";
    const workers = (count: number): string[] => Array.from({ length: count }, (_, index) => `w${index + 1}`);
    const sized = (count: number): Cluster => new Cluster(["m1", ...workers(count - 1)]);
    const names = (findings: string[]): string[] => findings.map((line) => line.split(":")[0]);
    const cutOff =
        (...nodes: string[]): Cluster["fault"] =>
        (kind, from, to = "") =>
            kind === "pod"
                ? (nodes.includes(from) || nodes.includes(to)) && lost
                : (nodes.includes(from) && { service: "own", dns: lost, api: "ok" }[kind]) || false;

    it("passes with one node, and with many at six probes and three logins for each", async () => {
        assert.deepEqual(await sized(1).findings(), []);
        const cluster = sized(120);
        const verification = await cluster.verify();
        assert.deepEqual([cluster.probes, cluster.actions.length], [6 * 120, 3 * 120 + 5]);
        assert.match(
            inWords(verification.nodes, judge(verification)),
            /^m1 … w119 \(120\)( +ok){5}\n\nThe pod network works.$/m,
        );
    });

    it("names only the nodes that are cut off, wherever they are in the ring", async () => {
        for (const [count, faulty] of [
            [3, ["m1"]],
            [3, ["w2"]],
            [4, ["w1"]],
            [9, ["w3", "w4"]],
            [9, ["w2", "w7"]],
        ] as const) {
            const cluster = sized(count);
            cluster.fault = cutOff(...faulty);
            const findings = await cluster.findings();
            assert.deepEqual(names(findings), faulty);
            assert.match(findings[0], /Likely cause: a firewall drops flannel's port \(8472\/udp/);
        }
    });

    it("names both of two nodes, and the cluster if no path works", async () => {
        for (const [count, wanted] of [
            [2, ["m1", "w1"]],
            [5, [""]],
        ] as const) {
            const cluster = sized(count);
            cluster.fault = cutOff(...cluster.nodes);
            assert.deepEqual(names(await cluster.findings()), wanted);
        }
    });

    it("names the node with the smaller MTU, even of two", async () => {
        const cluster = sized(2);
        cluster.mtus.w1 = 1400;
        cluster.fault = (_, __, to) => to === "w1" && "small\t1354\t1450";
        assert.deepEqual(await cluster.findings(), [
            "w1: packets of 1450 bytes are lost between its pod and the pods on m1; 1354 bytes pass. Likely cause: its network interface has an MTU of 1400, and that of m1 has 1500",
        ]);
    });

    it("names the node whose MTU is larger than that of most", async () => {
        const cluster = sized(4);
        cluster.mtus.w1 = 9000;
        cluster.fault = (kind, from) => kind === "pod" && from === "w1" && "small\t1450\t8950";
        assert.match((await cluster.findings()).join("\n"), /^w1: .* an MTU of 9000, and most nodes have 1500$/);
    });

    it("puts five pods behind the Service, and blames no other node if those are broken", async () => {
        const cluster = sized(20);
        cluster.fault = (kind, from) => kind === "service" && from === "w1" && lost;
        assert.deepEqual(names(await cluster.findings()), ["w1"]);
        assert.deepEqual(cluster.backEnds, ["m1", "w4", "w8", "w12", "w16"]);
        cluster.withoutAddress = ["m1", "w4", "w8"];
        cluster.fault = (kind, from, to) => (kind === "service" ? lost : cutOff("w12", "w16")(kind, from, to));
        assert.deepEqual(names(await cluster.findings()).sort(), [...cluster.backEnds].sort());
    });

    it("reports a missing kube-proxy once, although DNS and the API server fail, too", async () => {
        const cluster = sized(3);
        cluster.workloads.splice(1, 1);
        cluster.fault = (kind) => ["service", "dns", "api"].includes(kind) && lost;
        assert.match(
            (await cluster.findings()).join("\n"),
            /^: on all nodes, a pod does not reach a new Service .* kube-proxy is missing.*$/,
        );
    });

    for (const [kind, result, words] of [
        ["service", "own", /^w1: .*only itself.*checksum.*$/],
        ["api", lost, /^w1: its pod does not reach the API server.*$/],
        ["dns", lost, /^w1: its pod does not resolve.*$/],
    ] as const) {
        it(`names the one node on which the probe ${kind} fails`, async () => {
            const cluster = sized(3);
            cluster.fault = (one, from) => one === kind && from === "w1" && result;
            assert.match((await cluster.findings()).join("\n"), words);
        });
    }

    it("names the nodes on which a policy stops nothing, with the cause that status knows", async () => {
        const cluster = sized(3);
        cluster.fault = (kind) => kind === "policy" && "failed\tit still connects";
        assert.match((await cluster.findings()).join("\n"), /^: on all nodes, a pod is not stopped .* no agent .*$/);
        cluster.workloads.push("policies DaemonSet kube-flannel kube-network-policies");
        cluster.edit = (line) => line.replace(/(network-policies\t3)\t3/, "$1\t2\nfact\twithout-queue\tw1");
        cluster.fault = (kind, from) => kind === "policy" && from === "w1" && "failed\tit still connects";
        assert.match((await cluster.findings()).join("\n"), /^w1: its pod is not stopped .* no module nft_queue$/);
    });

    it("blames no node if a policy of the user may allow the probe", async () => {
        const cluster = sized(2);
        cluster.fault = (kind) => kind === "policy" && "failed\tit still connects";
        cluster.outcome = (action) => action === "deny" && { stdout: "fact\tallowing\tall" };
        assert.deepEqual(await cluster.findings(), []);
    });

    it("tests no policy where none is promised, until the cluster has one", async () => {
        for (const network of [{ policies: false }, { cni: "none" }]) {
            const cluster = sized(2);
            const verification = await cluster.verify({ network });
            assert.doesNotMatch(inWords(verification.nodes, judge(verification)), /NetworkPolicy/);
            assert.ok(!cluster.actions.includes("deny m1"));
            cluster.edit = (line) => line.replace("fact\tpod-network", "fact\tpolicies\t1\n$&");
            await cluster.verify({ network });
            assert.ok(cluster.actions.includes("deny m1"));
        }
    });

    it("passes without DNS if the settings leave it out", async () => {
        const cluster = sized(2);
        cluster.workloads.pop();
        cluster.fault = (kind) => kind === "dns" && lost;
        assert.deepEqual(names(await cluster.findings()), [""]);
        assert.deepEqual(
            await cluster.findings({ kubeadm: { initConfiguration: { skipPhases: ["addon/coredns"] } } }),
            [],
        );
    });

    it("names nodes that cannot be tested, uses the next master, and tests the others", async () => {
        const cluster = new Cluster(["m1", "m2", "m3", "w1", "w2"]);
        cluster.outcome = (_, host) => host === "m1" && { failed: "no route to host" };
        cluster.notReady = ["w1"];
        cluster.withoutAddress = ["w2"];
        cluster.fault = cutOff("m1", "w1", "w2");
        assert.deepEqual(await cluster.findings(), [
            "m1: could not be tested: no route to host",
            "w1: its Node is not Ready",
            'w2: a pod does not start: plugin type="flannel" failed',
        ]);
        assert.deepEqual(
            cluster.actions.filter((action) => action.endsWith("m1")),
            ["look m1", "listen m1"],
        );
        assert.equal(cluster.probes, 10);
    });

    it("names a node whose kubelet does not notice its pod", async () => {
        const cluster = sized(2);
        cluster.withoutAddress = ["w1"];
        cluster.edit = (line) => (line.startsWith("event") ? "" : line.replace("uid\t\t192.0.2.1", "uid\t\t"));
        assert.match(
            (await cluster.findings()).join("\n"),
            /^w1: its kubelet has not reported on a new pod .* wrong MTU$/,
        );
    });

    it("says that there is nothing to verify before the first 'pulumi up'", async () => {
        const libraries = ["lib/core/own-tools.sh", "lib/node/manifests.sh"];
        const host = new HostFolder(undefined, [...libraries, "verify/objects.sh", "status/cluster.sh"]);
        const { stdout } = host.run([], "echo ACTION=look | bash scripts/verify/objects.sh");
        host.remove();
        const cluster = sized(2);
        cluster.outcome = () => ({ stdout });
        await assert.rejects(cluster.verify(), /No master is part of the cluster yet.*Run 'pulumi up' first/);

        const growing = new Cluster(["m1", "m2", "m3"]);
        growing.outcome = (_, name) => (name === "m3" ? { failed: "is off" } : { stdout });
        await assert.rejects(growing.verify(), /m1, m2: is not part of the cluster yet\n {2}m3: is off/);
        growing.outcome = (action, name) => action === "look" && name === "m1" && { stdout };
        assert.deepEqual(await growing.findings(), []);
    });

    it("removes its objects if the API refuses some, and if it is ended", async () => {
        const refusing = sized(2);
        refusing.outcome = (action) => action === "create" && { failed: "denied by a policy" };
        await assert.rejects(refusing.verify(), /No master could create the test pods.*\n {2}m1: denied by a policy/);
        assert.equal(refusing.actions.at(-1), "remove m1");
        const ended = sized(2);
        ended.outcome = (action) => {
            if (action === "create") {
                ended.ending.abort(new Error("ended"));
            }
            return false;
        };
        await assert.rejects(ended.verify(), /ended/);
        assert.deepEqual(ended.actions, ["look m1", "create m1", "remove m1"]);
    });

    it("blames no node if another run has removed its pods", async () => {
        const cluster = sized(2);
        cluster.outcome = (action) => action === "remove" && { stdout: "replaced" };
        await assert.rejects(cluster.verify(), /probably by another run/);
    });

    it("plans the probes of each address family apart", () => {
        const pod = (node: string, ...addresses: string[]) => ({ node, addresses, uid: "", hostAddress: "" });
        const targets = {
            service: ["10.96.0.7", "fd01::7"],
            apiServer: ["10.96.0.1"],
            name: "s",
            patience: 9,
            dnsPatience: 9,
        };
        const [first] = probesOf([pod("a", "10.244.0.2", "fd00::2"), pod("b", "10.244.1.2", "fd00:1::2")], targets);
        assert.deepEqual(
            first.map(({ line }) => line),
            [
                "pod IPv4 9 10.244.1.2 b",
                "service IPv4 9 10.96.0.7 a",
                "dns IPv4 9 s 10.96.0.7",
                "api IPv4 9 10.96.0.1:443",
                "pod IPv6 9 fd00:1::2 b",
                "service IPv6 9 fd01::7 a",
                "dns IPv6 9 s fd01::7",
            ],
        );
    });
});
