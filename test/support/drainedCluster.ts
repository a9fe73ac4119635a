import { setImmediate as nextTick } from "node:timers/promises";
import { recordAnnotation } from "../../components/workloads/objects";

/**
 * Nodes and Deployments behind the methods of AnyMaster. An evicted pod is replaced at once, on the open node with the fewest pods,
 * but becomes ready only in `settle`.
 * Source: https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/, and the scheduler's LeastAllocated
 */
export class DrainedCluster {
    readonly nodes: {
        name: string;
        bootId: string;
        ready: string;
        unschedulable?: string;
        ownCordon?: string;
        record?: string;
    }[];
    readonly replicas: Record<string, number>;
    pods: { name: string; ownerName: string; node?: string; ready?: string }[];
    /** Nodes on which no new pod becomes ready. */
    crashing: string[] = [];
    /** Whether CoreDNS has a new pod on each of those. */
    hasNewDnsPods = false;
    /** The workloads that have lost their last ready pod. */
    readonly outages = new Set<string>();
    private created = 0;

    /** @param placement for each node, a letter for each of its pods: the name of the Deployment */
    constructor(placement: Record<string, string>) {
        this.nodes = Object.keys(placement).map((name) => ({ name, bootId: "first", ready: "True" }));
        this.pods = Object.entries(placement).flatMap(([node, letters]) =>
            [...letters].map((ownerName) => ({ name: `p${this.created++}`, ownerName, node, ready: "True" })),
        );
        const byOwner = [...Map.groupBy(this.pods, ({ ownerName }) => ownerName)];
        this.replicas = Object.fromEntries(byOwner.map(([name, pods]) => [name, pods.length]));
    }

    async list(what: string) {
        await nextTick();
        const name = /(?:\.name|nodeName)=(\w+)/.exec(what)?.[1];
        if (what.startsWith("nodes")) {
            return structuredClone(this.nodes.filter((node) => !name || node.name === name));
        }
        if (what.endsWith("=kube-system")) {
            const pod = { kind: "Pod", namespace: "kube-system", ownerKind: "Deployment", ownerName: "coredns" };
            const stuck = this.crashing.map((node) => ({
                ...pod,
                name: "coredns-1",
                node,
                waiting: "ContainerCreating",
            }));
            return this.hasNewDnsPods ? stuck : [];
        }
        const pods = this.pods.map((pod) => ({
            ...pod,
            kind: "Pod",
            namespace: "shop",
            ownerKind: "Deployment",
            notScheduled: pod.node ? "" : "Unschedulable",
        }));
        const owners = Object.entries(this.replicas).map(([name, replicas]) => ({
            kind: "Deployment",
            namespace: "shop",
            name,
            replicas,
        }));
        return name ? pods.filter(({ node }) => node === name) : [...pods, ...owners];
    }

    async patchNodes(names: string[], { metadata, spec }) {
        for (const node of this.nodes.filter(({ name }) => names.includes(name))) {
            if (spec) {
                node.unschedulable = node.ownCordon = spec.unschedulable ? "true" : "";
            } else {
                node.record = metadata.annotations[recordAnnotation];
            }
        }
    }

    async kubectl(args: string) {
        this.evict(this.pods.find(({ name }) => args.includes(`/pods/${name}/eviction`)));
    }

    /** Returns what uncordons the node, unless it was cordoned before. */
    drain(name: string) {
        const node = this.nodes.find((one) => one.name === name);
        const before = node.unschedulable;
        node.unschedulable = "true";
        for (const pod of this.pods.filter((one) => one.node === name)) {
            this.evict(pod);
        }
        return () => Object.assign(node, { unschedulable: before });
    }

    settle() {
        for (const pod of this.pods) {
            pod.node ??= this.emptiestNode();
            pod.ready ||= pod.node && !this.crashing.includes(pod.node) ? "True" : "";
        }
    }

    private evict(pod) {
        const { ownerName } = pod;
        this.pods = this.pods.filter((one) => one !== pod);
        this.pods.push({ name: `p${this.created++}`, ownerName, node: this.emptiestNode() });
        if (!this.pods.some((one) => one.ownerName === ownerName && one.ready)) {
            this.outages.add(ownerName);
        }
    }

    private emptiestNode() {
        const load = (name) => this.pods.filter(({ node }) => node === name).length;
        const open = this.nodes.filter(({ name, unschedulable }) => !unschedulable && name.startsWith("w"));
        return open.map(({ name }) => name).sort((one, other) => load(one) - load(other))[0];
    }
}
