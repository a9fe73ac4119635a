import { parse, parseAllDocuments } from "yaml";
import { configMapsPath, isReady, nodesPath, podsPath, type SimulatedCluster } from "./cluster";
import { until } from "./controlPlane";
import type { Machine } from "./machine";

const apps = "/apis/apps/v1/namespaces/shop";
const masterLabel = "node-role.kubernetes.io/control-plane";
const replicas = 2;

/** Prefers another node for each replica. */
const application = parse(`
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: &selector { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: web, image: web, resources: { requests: { cpu: 100m } } }]
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: *selector } }
`);

export const isUnschedulable = (pod) => pod.status.conditions?.some(({ reason }) => reason === "Unschedulable");

/**
 * The kubelets of all machines. Nodes and pods become Ready only while somebody waits, so a run that does not wait sees the worst
 * case, on a machine of any speed.
 * Source: kubernetes/pkg/kubelet/kubelet_node_status.go (initialNode), and pkg/controller/podgc for the pods of a deleted Node
 */
export class Kubelets {
    /** The node that stays NotReady, the one that vanishes, and whether no further pod fits on any node. */
    trouble: { notReady?: string; vanishing?: string; isFull?: boolean } = {};
    /** Of the application. */
    replicas = replicas;

    constructor(private readonly cluster: SimulatedCluster) {}

    /** What a kubelet does when it starts. It changes no taints of a Node that exists. A master's asks its own API server. */
    async register({ disk }: Machine) {
        if (
            (disk.role === "worker" || this.cluster.members.includes(disk.node)) &&
            !(await this.cluster.node(disk.node))
        ) {
            const documents = parseAllDocuments(disk.files["/etc/kubeadm-ha/join.yaml"]).map((one) => one.toJS());
            const ofRole = disk.role === "master" ? [{ key: masterLabel, effect: "NoSchedule" }] : [];
            await this.cluster.api.call("POST", nodesPath, {
                metadata: {
                    name: disk.node,
                    labels: {
                        "kubernetes.io/hostname": disk.node,
                        ...(disk.role === "master" && { [masterLabel]: "" }),
                    },
                },
                spec: { taints: documents[0].nodeRegistration?.taints ?? ofRole },
            });
        }
    }

    /** Makes Nodes and pods show what their machines do. Returns them. */
    async report(mayStart = false) {
        const { cluster } = this;
        const nodes = [];
        for (const node of await cluster.list(nodesPath)) {
            if (node.metadata.name === this.trouble.vanishing) {
                await cluster.deleteNode(node.metadata.name);
            } else {
                nodes.push((await this.reportNode(node)) ?? []);
            }
        }
        const pods = (await cluster.list(podsPath)).map((pod) => this.reportPod(pod, nodes.flat(), mayStart));
        return { nodes: nodes.flat(), pods: (await Promise.all(pods)).filter(Boolean) };
    }

    /** Lets all happen that takes time: machines boot, Nodes become Ready, and pods are scheduled and start. */
    async settle() {
        const { cluster } = this;
        for (const machine of cluster.machines) {
            machine.isRestarting = false;
            machine.disk.hasNetwork = machine.disk.node !== undefined;
        }
        await until("the Nodes have the taints of their conditions", async () => {
            const hasCaughtUp = (node) => {
                const has = (key) => node.spec.taints?.some((one) => one.key === `node.kubernetes.io/${key}`) ?? false;
                return (
                    has("not-ready") === !isReady(node) && has("unschedulable") === (node.spec.unschedulable ?? false)
                );
            };
            return (await this.report()).nodes.every(hasCaughtUp);
        });
        // A new pod shows at once whether it fits now. The scheduler would try the old one again after a delay.
        await Promise.all(
            (await cluster.list(podsPath)).filter(({ spec }) => !spec.nodeName).map((pod) => this.remove(pod)),
        );
        await until("the scheduler has seen all pods", async () => {
            const pods = (await cluster.list(podsPath)).filter(({ metadata }) => !metadata.deletionTimestamp);
            return pods.filter((pod) => pod.spec.nodeName || isUnschedulable(pod)).length === this.replicas;
        });
        return this.report(true);
    }

    /** The user restarts the kubelet of a Node that has vanished, and cordons it if the stack file says so. */
    async endTrouble() {
        const machine = this.trouble.vanishing && this.cluster.machineOf(this.trouble.vanishing);
        this.trouble = {};
        if (machine?.isOn && machine.disk.kubeletRuns) {
            await this.register(machine);
            await this.cluster.setCordon(machine.disk.node, machine.disk.isDrained ?? false);
        }
    }

    async scale(count: number) {
        this.replicas = count;
        await this.cluster.api.call("PATCH", `${apps}/deployments/web`, { spec: { replicas: count } });
        await this.settle();
    }

    /** Replaces all objects with a Node for each machine that has joined, and the application. */
    async startOver() {
        const { api, machines } = this.cluster;
        await api.call("DELETE", `${apps}/deployments/web`);
        await until("the application is gone", async () => {
            await api.call("DELETE", `${apps}/replicasets`);
            await api.call("DELETE", `${podsPath}?gracePeriodSeconds=0`);
            return (await this.cluster.list(podsPath)).length === 0;
        });
        await api.call("DELETE", nodesPath);
        await api.call("DELETE", configMapsPath);
        await Promise.all(machines.filter(({ disk }) => disk.node).map((machine) => this.register(machine)));
        await this.report();
        await until(
            "the Nodes take pods",
            async () => !/not-ready/.test(JSON.stringify(await this.cluster.list(nodesPath))),
        );
        await api.call("POST", `${apps}/deployments`, application);
        this.replicas = replicas;
        await this.settle();
    }

    private async reportNode(node) {
        const { name } = node.metadata;
        const { runs, disk } = this.cluster.machineOf(name) ?? {};
        // A master's kubelet reports to its own API server.
        const reports = runs && disk.kubeletRuns && !disk.isMemberDamaged && name !== this.trouble.notReady;
        const isUp = Boolean(reports && disk.hasNetwork);
        const message = reports ? "container runtime network not ready" : "Kubelet stopped posting node status.";
        const status = {
            conditions: [{ type: "Ready", status: isUp ? "True" : "False", message: isUp ? "" : message }],
            allocatable: { cpu: this.trouble.isFull ? "1m" : "4", pods: disk?.maxPods ?? "110" },
            nodeInfo: { kubeletVersion: disk ? `v${disk.version}` : node.status.nodeInfo.kubeletVersion },
        };
        const digest = ({ conditions, allocatable, nodeInfo }) =>
            [
                conditions?.[0].status,
                conditions?.[0].message,
                allocatable?.cpu,
                allocatable?.pods,
                nodeInfo.kubeletVersion,
            ].join();
        return digest(status) === digest(node.status)
            ? node
            : this.cluster.api.call("PATCH", `${nodesPath}/${name}/status`, { status });
    }

    private async reportPod(pod, nodes, mayStart: boolean) {
        const { nodeName } = pod.spec;
        const node = nodes.find(({ metadata }) => metadata.name === nodeName);
        const machine = this.cluster.machineOf(nodeName);
        if (nodeName && (!node || (pod.metadata.deletionTimestamp && machine?.runs && machine.disk.kubeletRuns))) {
            return void (await this.remove(pod));
        }
        const runs = Boolean(isReady(node) && (mayStart || isReady(pod)));
        const status = { phase: "Running", conditions: [{ type: "Ready", status: runs ? "True" : "False" }] };
        return runs === Boolean(isReady(pod))
            ? pod
            : this.cluster.api.call("PATCH", `${podsPath}/${pod.metadata.name}/status`, { status });
    }

    remove({ metadata }) {
        return this.cluster.api.call("DELETE", `${podsPath}/${metadata.name}?gracePeriodSeconds=0`);
    }
}
