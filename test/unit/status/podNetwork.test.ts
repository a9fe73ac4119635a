import { strict as assert } from "node:assert";
import { exitStatusOf, inOrder } from "../../../cli/findings";
import { pageOf } from "../../../cli/status/page";
import { drawTopology } from "../../../cli/status/topology";
import { inWords } from "../../../cli/statusInWords";
import { placesOf } from "../../../components/hostFiles/places";
import { statusOf } from "../../../components/hostReport/clusterStatus";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";
import { masterRole, nodeDifferences } from "../../../components/hostReport/nodeDifferences";
import { podNetworkOf } from "../../../components/hostReport/podNetwork";
import { problemsOf } from "../../../components/hostReport/problems";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("status of the pod network", () => {
    const now = Date.parse("2027-01-01T00:00:00Z");
    const [long, just] = ["2026-12-01T00:00:00Z", "2026-12-31T23:59:50Z"];
    const flannel = (ready = 4): string => `workload addon DaemonSet kube-flannel kube-flannel-ds 4 ${ready}`;
    const proxy = (desired = 4, ready = desired): string =>
        `workload proxy DaemonSet kube-system kube-proxy ${desired} ${ready}`;
    const dns = (desired = 2, ready = desired): string =>
        `workload dns Deployment kube-system coredns ${desired} ${ready}`;
    const dnsService = "fact dns-service kube-dns";
    const agent = (name: string, ready = 4): string => `workload addon DaemonSet kube-system ${name} 4 ${ready}`;
    const pods = (workload: string, ...nodes: string[]): string[] =>
        nodes.map((node) => `pod ${workload} p-${node} ${node} ready ${long}`);
    const none: Partial<ClusterConfig> = { network: { cni: "none" } };

    const cases: [title: string, lines: string[], problems: string[], changes?: Partial<ClusterConfig>][] = [
        ["a healthy cluster", [flannel(), proxy(), dns()], []],
        [
            "a deleted kube-proxy, and CoreDNS without replicas",
            [flannel(), dns(0), dnsService],
            [
                "red : kube-proxy is missing, so new and changed Services do not work",
                "red : CoreDNS is scaled to zero, so pods resolve no names",
            ],
        ],
        ["a deleted add-on", [proxy(), dns()], ["red : the network add-on flannel is missing"]],
        [
            "an add-on whose images cannot be pulled",
            [
                agent("calico-node", 0),
                `pod kube-system/calico-node p m1 unready ${just} ImagePullBackOff`,
                proxy(),
                dns(),
            ],
            ["red : calico has no ready pod: ImagePullBackOff"],
            none,
        ],
        [
            "an unknown add-on that crashes on one node",
            [
                agent("antrea-agent", 3),
                ...pods("kube-system/antrea-agent", "m1", "m2", "m3"),
                `pod kube-system/antrea-agent p w1 unready ${long} CrashLoopBackOff`,
                proxy(),
                dns(),
            ],
            ["red w1: its pod of antrea-agent is not ready: CrashLoopBackOff"],
            none,
        ],
        [
            "new pods that crash",
            [
                flannel(),
                proxy(4, 3),
                ...pods("kube-system/kube-proxy", "m1", "m2", "m3"),
                `pod kube-system/kube-proxy p w1 unready ${just} Error`,
                dns(2, 1),
                `pod kube-system/coredns p m1 unready ${just} CrashLoopBackOff`,
            ],
            [
                "red m1: its pod of CoreDNS is not ready: CrashLoopBackOff",
                "red w1: its pod of kube-proxy is not ready: Error",
            ],
        ],
        [
            "a node without kube-proxy",
            [flannel(), proxy(3), ...pods("kube-system/kube-proxy", "m1", "m2", "m3"), dns()],
            ["red w1: has no pod of kube-proxy"],
        ],
        [
            "the file of an add-on that is gone",
            ["fact cni-file 10-flannel.conflist", proxy(), dns()],
            [
                "yellow : pods get their network from flannel (/etc/cni/net.d/10-flannel.conflist), but the cluster has no DaemonSet of it",
            ],
            none,
        ],
        ...["cilium", "antrea-agent"].map((name): (typeof cases)[number] => [
            `${name} beside a flannel that selects no node`,
            ["workload addon DaemonSet kube-flannel kube-flannel-ds 0 0", agent(name), proxy(), dns()],
            [],
            none,
        ]),
        ["a network without a DaemonSet", ["fact cni-file 10-bridge.conf", proxy(), dns()], [], none],
        [
            "a stopped controller of the add-on",
            [agent("cilium"), "workload other Deployment kube-system cilium-operator 2 0", proxy(), dns()],
            ["yellow : cilium-operator, a part of the pod network, has no ready pod"],
            none,
        ],
        [
            "Cilium in place of kube-proxy",
            [agent("cilium"), "fact cilium-replaces-proxy true", "fact proxy-settings present", dns()],
            [],
            none,
        ],
        [
            "Cilium that needs kube-proxy",
            [agent("cilium"), "fact cilium-replaces-proxy false", dns()],
            ["red : kube-proxy is missing, so new and changed Services do not work"],
            none,
        ],
        [
            "Calico with kube-proxy on no node",
            [agent("calico-node"), proxy(0), "fact proxy-settings present", dns()],
            [],
            none,
        ],
        ["another add-on without a trace of kube-proxy", [agent("kube-router"), dns()], [], none],
        [
            "another add-on with the settings of a deleted kube-proxy",
            [agent("kube-router"), "fact proxy-settings present", dns()],
            ["yellow : kube-proxy is missing"],
            none,
        ],
        ["skipped phases", [flannel()], [], { kubeadm: { initConfiguration: { skipPhases: ["addon"] } } }],
        [
            "disabled add-ons of kubeadm",
            [flannel()],
            [],
            { kubeadm: { clusterConfiguration: { dns: { disabled: true }, proxy: { disabled: true } } } },
        ],
        [
            "another server behind the Service of DNS",
            [flannel(), proxy(), dns(0), dnsService, "fact dns-endpoint ready"],
            [],
        ],
        [
            "a pod of CoreDNS that waits for a second node",
            [flannel(), proxy(), dns(2, 1), `pod kube-system/coredns p  unready ${long}`],
            [],
        ],
        [
            "CoreDNS that has just been created",
            [flannel(), proxy(), dns(2, 0), `pod kube-system/coredns p m1 unready ${just} ContainerCreating`],
            ["yellow : CoreDNS is starting"],
        ],
        [
            "CoreDNS that never starts",
            [flannel(), proxy(), dns(2, 0), `pod kube-system/coredns p m1 unready ${long} ContainerCreating`],
            ["red : CoreDNS has no ready pod: ContainerCreating"],
        ],
        [
            "pods without a network, although the agents are ready",
            [flannel(), proxy(), dns(), `sandbox a/old w1 ${long} why`, `sandbox a/new w1 ${just} why`],
            ["red w1: its pod a/old cannot get a network: why"],
        ],
        [
            "a webhook that refuses the agent",
            [
                flannel(3),
                ...pods("kube-flannel/kube-flannel-ds", "m1", "m2", "m3"),
                proxy(),
                dns(),
                "refused kube-flannel kube-flannel-ds webhook",
            ],
            ["red w1: has no pod of flannel", "yellow : the pods of kube-flannel-ds are refused: webhook"],
        ],
        ["a refusal that is over", [flannel(), proxy(), dns(), "refused kube-system coredns-1 webhook"], []],
        [
            "workloads that were not listed",
            ["fact pod-network unread"],
            ["yellow : no API server has listed the workloads of the pod network"],
        ],
    ];
    for (const [title, lines, wanted, changes] of cases) {
        it(`${wanted.length > 0 ? "reports" : "is green for"} ${title}`, () => {
            const problems = problemsOf(examined(lines, changes), now);
            assert.deepEqual(
                inOrder(problems).map(({ level, name, words }) => `${level} ${name}: ${words}`),
                wanted,
            );
        });
    }

    it("advises to wait if a new pod has come before flannel's first start", () => {
        const advice = (created: string, message: string) => {
            const status = examined([flannel(), proxy(), dns(), `sandbox a/p w1 ${created} ${message}`]);
            return inOrder(problemsOf(status, now))[0].advice ?? "";
        };
        assert.match(advice(just, "/run/flannel/subnet.env"), /again in a minute/);
        assert.match(advice(long, "/run/flannel/subnet.env"), /delete the pod of its add-on/);
        assert.match(advice(just, "calico"), /move files of other network add-ons/);
    });

    it("is yellow for a node whose taint evicts flannel", () => {
        const lines = [
            "node m1 v1    Ready",
            "node w1 v1   a=b:NoExecute Ready",
            "node w2 v1   node.kubernetes.io/not-ready:NoExecute",
            flannel(1),
            ...pods("kube-flannel/kube-flannel-ds", "m1"),
        ];
        const answer = parseAnswer(lines.join("\n").replaceAll(" ", "\t"));
        const { problems } = podNetworkOf(planCluster(smallCluster()), answer, now).addon;
        assert.deepEqual(
            problems.map(({ level, node, words }) => `${level} ${node}: ${words}`),
            [
                "yellow w1: has no pod of flannel, which does not tolerate its taint a=b:NoExecute",
                "red w2: has no pod of flannel",
            ],
        );
    });

    it("leaves Cilium's taint to Cilium, whether the Node or the configuration has it", () => {
        const taint = "node.cilium.io/agent-not-ready:NoSchedule";
        const differences = (present, taints) =>
            nodeDifferences({ labels: [], taints: present } as never, { labels: [], taints } as never);
        assert.deepEqual([differences([taint], []), differences([], [taint])], [[], []]);
    });

    it("is in the text, the page, the picture and the exit status", () => {
        const status = examined([flannel(), dns(2, 1)]);
        const problems = problemsOf(status, now);
        const line = "Pod network: flannel 4 of 4 ready, kube-proxy missing, CoreDNS 1 of 2 ready";
        const caveat = "Traffic between nodes: not tested, run 'npm run verify -- --stack prod'";
        assert.deepEqual(inWords(status, problems).split("\n").slice(1, 3), [line, caveat]);
        assert.ok(pageOf(status, problems, new Date(now)).includes(`<p>${line}</p>\n<p>${caveat}</p>`));
        const red = [...drawTopology(status, problems).matchAll(/<g class="red"><title>(.*)/g)].map(([, name]) => name);
        assert.deepEqual(red, ["kube-proxy"]);
        assert.equal(exitStatusOf(problems), 2);
    });

    /** @param lines of hosts/status/cluster.sh, with spaces for tabs */
    function examined(lines: string[], changes: Partial<ClusterConfig> = {}) {
        const plan = planCluster(smallCluster(changes));
        const places = placesOf(plan);
        const nodes = places.flatMap(({ name, node }) =>
            node
                ? `node ${name} v${plan.kubernetesVersion}  ${[...node.labels, ...(node.isMaster ? [`${masterRole}=`] : [])].join()} ${node.taints?.join()} Ready`
                : [],
        );
        const answer = parseAnswer([...nodes, "fact pod-network read", ...lines].join("\n").replaceAll(" ", "\t"));
        return statusOf(
            "prod",
            plan,
            places.map((place) => ({ ...place, answer })),
            now,
        );
    }
});
