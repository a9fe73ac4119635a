import type * as pulumi from "@pulumi/pulumi";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { listNodes, listPodsOn } from "./objects";
import { causeOf, isReady } from "./readiness";

const noNode =
    "it has joined, but has no Node. A cloud controller deletes Nodes whose machines it cannot find: check their names and providerId, then restart kubelet on the host";

/** Waits until these nodes are Ready. Otherwise, returns the problem with its causes. @param cluster shows the progress */
export async function problemOfNewNodes(
    master: AnyMaster,
    names: string[],
    seconds: number,
    cluster?: pulumi.Resource,
): Promise<string | undefined> {
    let first: { name: string; message: string } | undefined;
    const findMissing = async (): Promise<string[]> => {
        const nodes = new Map((await listNodes(master)).map((node) => [node.name, node]));
        const unready = names
            .map((name) => nodes.get(name) ?? { name, ready: "", message: noNode })
            .filter(({ ready }) => ready !== "True");
        [first] = unready;
        return unready.map(({ name }) => `${name} to become Ready`);
    };
    const missing = await waitFor(findMissing, seconds, cluster);
    if (missing.length === 0) {
        return undefined;
    }
    const causes = first
        ? [`${first.name}: ${first.message}`, ...(await causesOn(master, first.name).catch(() => []))]
        : [];
    const problem = `The run has waited ${seconds} s in vain for ${missing.slice(0, 10).join(", ")}.`;
    return [problem, ...causes, "Look at 'kubectl describe nodes'."].join("\n");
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
