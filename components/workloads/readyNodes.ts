import type * as pulumi from "@pulumi/pulumi";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { listNodes, listPodsOn } from "./objects";
import { causeOf, isReady } from "./readiness";

const noNode =
    "it has joined, but has no Node. A cloud controller deletes Nodes whose machines it cannot find: check their names and providerId, then restart kubelet on the host";

/** A first run that fails has no output `kubeconfig`. */
const lookFurther = "On a master, 'sudo kubectl --kubeconfig /etc/kubernetes/admin.conf describe nodes' shows more.";

export interface UnreadyNode {
    name: string;
    /** Why it is not Ready. */
    message: string;
}

export interface Unready {
    /** Undefined if no master has answered. */
    nodes?: UnreadyNode[];
    /** With the causes. */
    description: string;
}

/** Waits until these nodes are Ready. Otherwise, returns the problem. @param cluster shows the progress */
export async function waitUntilReady(
    master: AnyMaster,
    names: string[],
    seconds: number,
    cluster?: pulumi.Resource,
): Promise<Unready | undefined> {
    let unready: UnreadyNode[] | undefined;
    const findMissing = async (): Promise<string[]> => {
        const nodes = new Map((await listNodes(master)).map((node) => [node.name, node]));
        unready = names
            .map((name) => nodes.get(name) ?? { name, ready: "", message: noNode })
            .filter(({ ready }) => ready !== "True");
        return unready.map(({ name }) => `${name} to become Ready`);
    };
    const missing = await waitFor(findMissing, seconds, cluster);
    if (missing.length === 0) {
        return undefined;
    }
    const first = unready?.[0];
    const causes = first
        ? [`${first.name}: ${first.message}`, ...(await causesOn(master, first.name).catch(() => []))]
        : [];
    const problem = `The run has waited ${seconds} s in vain for ${missing.slice(0, 10).join(", ")}.`;
    return { nodes: unready, description: [problem, ...causes, lookFurther].join("\n") };
}

/** Source: kubernetes/pkg/kubelet/kubelet.go, updateRuntimeUp */
export function lacksNetwork({ message }: UnreadyNode): boolean {
    return message.includes("runtime network not ready");
}

export async function hasReadyNode(master: AnyMaster): Promise<boolean> {
    return (await listNodes(master)).some(({ ready }) => ready === "True");
}

/** kubelet says only that it has no network. The cause is a pod of a DaemonSet that does not start, or was refused. */
async function causesOn(master: AnyMaster, node: string): Promise<string[]> {
    const refusals = await master.list(
        "events --all-namespaces --field-selector reason=FailedCreate,involvedObject.kind=DaemonSet",
        {
            name: ".involvedObject.name",
            message: ".message",
        },
    );
    const pods = (await listPodsOn(master, node)).filter((pod) => pod.hostNetwork && !isReady(pod));
    return [
        ...pods.map((pod) => `Pod ${pod.namespace}/${pod.name}: ${causeOf(pod)}`),
        ...new Map(refusals.map(({ name, message }) => [name, `DaemonSet ${name}: ${message}`])).values(),
    ];
}
