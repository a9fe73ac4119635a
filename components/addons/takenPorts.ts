import type { ClusterPlan } from "../../config/clusterPlan";
import type { KubernetesObject } from "../../config/files/readManifest";
import { forwardedPorts } from "../../config/forwarding";
import { taintsOf } from "../../config/pools";
import type { NodeConfig } from "../../config/schema/cluster";
import { isKnownAs } from "../../config/schema/nodeAddress";
import { isNodePort, nodePortRange } from "../../config/schema/nodePorts";
import type { Taint } from "../../config/schema/pool";
import type { Mistake } from "../../config/validation/configError";
import { valueAt } from "../../config/validation/settingPath";
import type { LoadedManifest } from "./loadManifest";

/** A node that is a load balancer, too. */
interface SharedNode {
    name: string;
    ports: number[];
    labels: Record<string, string>;
    taints: Taint[];
}

/**
 * Finds pods in the add-ons' manifests that would share a port with nginx. A pod in the host's network could not listen there,
 * and a `hostPort` would take nginx's connections.
 */
export function takenPorts(plan: ClusterPlan, manifests: Map<string, LoadedManifest>): Mistake[] {
    const nodes = sharedNodes(plan);
    return plan.addons.flatMap(({ name }, index) =>
        (manifests.get(name)?.objects ?? []).flatMap((object) =>
            conflictsOf(object, nodes).map((words) => ({ path: `cluster.addons[${index}].manifest`, words })),
        ),
    );
}

/**
 * Finds new ports of `forward` that any Service could get as its NodePort, and so take from nginx.
 * @param former those of the last run, which clients already use
 */
export function portsOfServices(plan: ClusterPlan, former: { port: number }[] = []): Mistake[] {
    const [node] = sharedNodes(plan);
    return (plan.forward ?? []).flatMap(({ port }, index) => {
        const isNew = !former.some((one) => Number(one.port) === port);
        const words = `${port} is in the NodePort range, ${nodePortRange(plan)}, so a Service could take it from the load balancer on ${node?.name}; set a different port, or narrow service-node-port-range`;
        return node && isNew && isNodePort(port, plan) ? [{ path: `cluster.forward[${index}].port`, words }] : [];
    });
}

export function sharedNodes(plan: ClusterPlan): SharedNode[] {
    return [
        ...plan.masters.flatMap((master) => sharedNode(plan, master, "master")),
        ...plan.workers.flatMap((worker) => sharedNode(plan, worker, "worker")),
    ];
}

function sharedNode(plan: ClusterPlan, node: NodeConfig, role: "master" | "worker"): SharedNode[] {
    const ofRole = role === "master" && { "node-role.kubernetes.io/control-plane": "" };
    return plan.loadBalancers
        .filter(({ host }) => isKnownAs(node, host))
        .map(({ port }) => ({
            name: node.name,
            ports: [port, ...forwardedPorts(plan)],
            labels: { "kubernetes.io/os": "linux", "kubernetes.io/hostname": node.name, ...ofRole, ...node.labels },
            taints: taintsOf({}, node, role),
        }));
}

function conflictsOf(object: KubernetesObject, nodes: SharedNode[]): string[] {
    const pod = valueAt(object, object.kind === "Pod" ? ["spec"] : ["spec", "template", "spec"]);
    return hostPortsOf(pod).flatMap((port) => {
        const node = nodes.find((one) => one.ports.some((own) => own === port) && canRunOn(one, pod));
        return node
            ? `the ${object.kind} ${object.metadata.name} takes port ${port} of its node, and can run on ${node.name}, whose load balancer needs that port; give it a NodePort Service or another port, or keep it off the load balancers with a nodeSelector`
            : [];
    });
}

function hostPortsOf(pod: unknown): unknown[] {
    const field = valueAt(pod, ["hostNetwork"]) === true ? "containerPort" : "hostPort";
    return listAt(pod, "containers")
        .flatMap((container) => listAt(container, "ports"))
        .filter((port) => (valueAt(port, ["protocol"]) ?? "TCP") === "TCP")
        .map((port) => valueAt(port, [field]));
}

/** False if in doubt: a node affinity is not evaluated, and the Node may have labels that the configuration lacks. */
function canRunOn({ name, labels, taints }: SharedNode, pod: unknown): boolean {
    const tolerations = listAt(pod, "tolerations");
    return (
        (valueAt(pod, ["nodeName"]) ?? name) === name &&
        !valueAt(pod, ["affinity", "nodeAffinity"]) &&
        Object.entries(valueAt(pod, ["nodeSelector"]) ?? {}).every(([key, value]) => labels[key] === value) &&
        taints.every((taint) => taint.effect === "PreferNoSchedule" || tolerations.some((one) => tolerates(one, taint)))
    );
}

/** Source: kubernetes/api, core/v1/toleration.go */
function tolerates(toleration: unknown, taint: Taint): boolean {
    const [key, operator, value, effect] = ["key", "operator", "value", "effect"].map(
        (field) => valueAt(toleration, [field]) ?? "",
    );
    return (
        (!effect || effect === taint.effect) &&
        (!key || key === taint.key) &&
        (operator === "Exists" || value === (taint.value ?? ""))
    );
}

function listAt(value: unknown, key: string): unknown[] {
    const found = valueAt(value, [key]);
    return Array.isArray(found) ? found : [];
}
