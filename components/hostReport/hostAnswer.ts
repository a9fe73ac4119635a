import type { Finding, Level } from "./finding";

/** What a host said (hosts/status/status.sh). */
export interface HostAnswer {
    /** By key: membership, stopped, reboot, backends, etcd-health, etcd_server_is_leader, api-server … */
    facts: Record<string, string>;
    /** What could not be read on the host. */
    faults: { words: string; advice: string }[];
    /** What is wrong with the machine, and no step repairs: a full disk, a missing program. Undefined if there is nothing. */
    troubles?: Finding[];
    /** What the next boot would break. Undefined if there is nothing. */
    nextBoot?: { words: string; advice: string }[];
    /** Settings that differ from what the steps have set up: files, kernel settings, programs. */
    differences: Difference[];
    /** Nodes of the cluster. Only a master whose API server answers lists them. */
    nodes: NodeAnswer[];
    /** From such a master, too: all DaemonSets, and the Deployments in kube-system and beside the network add-on. */
    workloads: WorkloadAnswer[];
    /** Pods of the add-on, kube-proxy, DNS and the policy agent. Only of workloads that lack a ready pod somewhere. */
    pods: PodAnswer[];
    /** Why DaemonSets and ReplicaSets could not create a pod, oldest first. Undefined if there are none. */
    refusals?: { namespace: string; name: string; message: string }[];
    /** Any pods that cannot get their network. Undefined if there are none. */
    sandboxes?: (Pick<PodAnswer, "name" | "node" | "created"> & { message: string })[];
    /** The fields of the lines of hosts/status/claims.template. Undefined if the cluster has no claims. */
    storage?: string[][];
}

export interface WorkloadAnswer {
    part: "addon" | "proxy" | "dns" | "policies" | "other";
    kind: string;
    namespace: string;
    name: string;
    /** Numbers of pods. */
    desired: number;
    ready: number;
}

export interface PodAnswer {
    /** "NAMESPACE/NAME" */
    workload: string;
    name: string;
    /** Empty if it is not scheduled. */
    node: string;
    state: "ready" | "unready" | "ending";
    /** RFC 3339 */
    created: string;
    /** Why a container waits: "ImagePullBackOff". May be empty. */
    reason: string;
}

export interface Difference {
    kind: "changed" | "missing" | "new";
    /** Path: "/etc/kubernetes/manifests/etcd.yaml", "/proc/sys/net/ipv4/ip_forward". */
    setting: string;
    /** Set if the host knows the former value, so that `repair` can restore it. */
    restorable?: true;
    /** Set in its place if the former value would lose data of etcd, or keys. */
    harm?: { words: string; advice: string };
}

export interface NodeAnswer {
    name: string;
    /** Without "v": "1.37.2". */
    version: string;
    cordoned: boolean;
    /** "KEY=VALUE" */
    labels: string[];
    /** "KEY=VALUE:EFFECT", "KEY:EFFECT" */
    taints: string[];
    /** Conditions that are true: "Ready", "DiskPressure" … */
    conditions: string[];
    /** Their keys. */
    annotations?: string[];
    /** Why it is not Ready. */
    reason?: string;
    /** When it was created, and when its kubelet has last reported: RFC 3339. */
    created?: string;
    heard?: string;
    /** The IPv4 addresses that Kubernetes has given it for pods: "10.244.1.0/24". */
    podRange?: string;
    /** The field managers of the label that excludes it from load balancers. */
    excludedBy?: string[];
}

export function parseAnswer(stdout: string): HostAnswer {
    const answer: HostAnswer = { facts: {}, faults: [], differences: [], nodes: [], workloads: [], pods: [] };
    for (const line of stdout.split("\n")) {
        const [kind, name, value = "", ...rest] = line.split("\t");
        if (kind === "fact") {
            answer.facts[name] = value;
        } else if (kind === "fault") {
            answer.faults.push({ words: name, advice: value });
        } else if (kind === "trouble") {
            answer.troubles = [
                ...(answer.troubles ?? []),
                { level: name as Level, words: value, advice: rest[0] ?? "" },
            ];
        } else if (kind === "yellow") {
            answer.nextBoot = [...(answer.nextBoot ?? []), { words: name, advice: value }];
        } else if (kind === "node") {
            const [cordoned, labels = "", taints = "", ...conditions] = rest;
            answer.nodes.push({
                name,
                version: value.replace(/^v/, ""),
                cordoned: cordoned !== "",
                labels: wordsOf(labels),
                taints: wordsOf(taints),
                conditions,
            });
        } else if (kind === "node-detail" && answer.nodes.at(-1)?.name === name) {
            const [quoted, created, heard, managers, podRange] = rest;
            const reason = quoted?.slice(1, -1);
            Object.assign(answer.nodes.at(-1) as NodeAnswer, {
                annotations: wordsOf(value),
                created,
                heard,
                ...(reason && { reason }),
                ...(podRange && { podRange }),
                ...(managers && { excludedBy: wordsOf(managers) }),
            });
        } else if (kind === "workload") {
            const [namespace, own, desired, ready] = rest;
            const part = name as WorkloadAnswer["part"];
            answer.workloads.push({
                part,
                kind: value,
                namespace,
                name: own,
                desired: Number(desired),
                ready: Number(ready),
            });
        } else if (kind === "pod") {
            const [node, state, created, reason = ""] = rest;
            answer.pods.push({
                workload: name,
                name: value,
                node,
                state: state as PodAnswer["state"],
                created,
                reason,
            });
        } else if (kind === "refused") {
            answer.refusals = [...(answer.refusals ?? []), { namespace: name, name: value, message: rest[0] }];
        } else if (kind === "sandbox") {
            answer.sandboxes = [...(answer.sandboxes ?? []), { name, node: value, created: rest[0], message: rest[1] }];
        } else if (kind === "storage") {
            answer.storage ??= [];
            answer.storage.push([name, value, ...rest]);
        } else if (kind === "changed" || kind === "missing" || kind === "new") {
            answer.differences.push({
                kind,
                setting: name,
                ...(value === "restorable" && { restorable: true }),
                ...(value === "harmful" && { harm: { words: rest[0], advice: rest[1] } }),
            });
        }
    }
    return answer;
}

/** Splits a list. An empty text is an empty list. */
export const wordsOf = (text = "") => text.split(" ").filter(Boolean);

export function differenceInWords({ kind, setting, harm }: Difference): string {
    const words = { changed: "was changed", missing: "was removed", new: "was added" };
    return `${setting} ${words[kind]}, but not by pulumi up${harm ? `. That is not reverted, because ${harm.words}` : ""}`;
}
