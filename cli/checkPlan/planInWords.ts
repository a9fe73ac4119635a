import { someNames } from "../../components/cluster/someNames";
import { clusterType, foundingType, loadBalancerType, pkiType } from "../../components/pulumi/clusterTypes";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { stashType } from "../../components/pulumi/pluginTypes";
import { changesElsewhere } from "./changesElsewhere";
import { hostChanges } from "./hostChanges";
import { isKept } from "./nodeFate";
import { losses, operations, resourcesOnce } from "./operations";
import { stopsApi } from "./outage";
import { isRenewalClock, isStep, ofKinds, type Part } from "./part";
import type { Plan } from "./plan";
import { phaseOf } from "./rotation";

const roles: Record<string, string> = {
    [masterType]: "master",
    [workerType]: "worker",
    [etcdMemberType]: "etcd member",
    [loadBalancerType]: "load balancer",
};

/**
 * Describes a plan in Markdown for a pull request: the preview's messages, then a line for each host and each other part.
 * These lines contain no values of the resources, except for Kubernetes versions.
 */
export function planInWords(plan: Plan, parts: Part[], namesResources = false): string {
    const { stack, counts, lacksLogin } = plan;
    const hidesUpdates = lacksLogin && counts.update > 0;
    const shown = hidesUpdates ? parts.flatMap((part) => withoutLoginUpdates(part, parts, plan)) : parts;
    const list = shown
        .flatMap((part) => [
            `- ${lineOf(part, parts, plan)}`,
            ...[...(namesResources ? [operations(part)] : []), ...losses(part)].map((line) => `  - ${line}`),
        ])
        .join("\n");
    const paragraphs = [
        `### Plan of ${stack}`,
        ...notesOf(plan),
        ...warningsOf(plan),
        list || (hidesUpdates ? "Nothing changes, as far as this preview can see." : "Nothing changes."),
        shown.some((part) => stopsApi(part, parts, plan)) &&
            "A cluster with one master has no API while that restarts.",
        `Resources: ${[...counted(counts), `${counts.same ?? 0} unchanged`].join(", ")}`,
        hidesUpdates &&
            "This preview lacked the login key or known_hosts. So it counts unchanged steps as updates, and a new login or SSH address does not show (docs/ci.md).",
    ];
    return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

function notesOf({ clusters, notes }: Plan): string[] {
    return clusters.flatMap((cluster) =>
        notes
            .filter(({ about }) => about === cluster)
            .map(({ text }) => (clusters.length > 1 ? `**${cluster}**: ${text}` : text)),
    );
}

/** A provider can give the same warning for each of its resources. Their order differs from run to run. */
function warningsOf({ clusters, warnings }: Plan): string[] {
    const subjects = new Map<string, Set<string>>();
    for (const { about, text } of warnings) {
        const names = subjects.get(text) ?? new Set();
        const isOnlyCluster = clusters.length === 1 && about === clusters[0];
        subjects.set(text, about && !isOnlyCluster ? names.add(about) : names);
    }
    return [...subjects]
        .map(([text, names]) => `**Warning${names.size > 0 ? ` for ${someNames([...names].sort())}` : ""}:** ${text}`)
        .sort((one, other) => one.localeCompare(other, "en"));
}

function lineOf(part: Part, parts: Part[], plan: Plan): string {
    if (!part.node) {
        return `**${otherTitle(part.type)}**${otherChange(part)}: ${counted(countsOf(part)).join(", ")}`;
    }
    const changes = hostChanges(part, changesElsewhere(part.node, parts, plan));
    return `**${part.node}** (${roles[part.type ?? ""]}) ${changes.join("; ")}`;
}

/** Leaves out the steps and records that may get only another connection, and a part that has no others. */
function withoutLoginUpdates(part: Part, parts: Part[], plan: Plan): Part[] {
    const { rotation, renewal, encryption, etcdMembers } = changesElsewhere(part.node ?? "", parts, plan);
    const getKeys = rotation || renewal || encryption ? ofKinds(part, ["node", "maintain-etcd"]) : [];
    const withLogin = [...part.resources.filter(isStep), ...ofKinds(part, ["record"])];
    const resources = part.resources.filter(
        (one) => one.operation !== "update" || !withLogin.includes(one) || one.hasNewInput || getKeys.includes(one),
    );
    return resources.length > 0 || part.component || etcdMembers ? [{ ...part, resources }] : [];
}

function countsOf(part: Part): Plan["counts"] {
    const counts: Plan["counts"] = {};
    for (const { operation } of resourcesOnce(part)) {
        counts[operation] = (counts[operation] ?? 0) + 1;
    }
    return counts;
}

function counted(counts: Plan["counts"]): string[] {
    return ["create", "update", "delete", "replace", "import", "read", "discard"]
        .filter((operation) => counts[operation] > 0)
        .map((operation) => `${counts[operation]} to ${operation}`);
}

function otherChange(part: Part): string {
    if (part.type === pkiType) {
        return changeOfPki(part);
    }
    const hasOtherMembers = part.resources.some(
        ({ name, changed }) => name.endsWith("-etcd-endpoints") && changed.length > 0,
    );
    return hasOtherMembers ? " has other members, so each master restarts its API server" : "";
}

function changeOfPki(part: Part): string {
    const due = part.resources.some((one) => isRenewalClock(one) && !isKept(one));
    const phase = part.component ? undefined : phaseOf(part);
    return [phase && ` ${phase}`, due && ", the masters' certificates are due for renewal"].filter(Boolean).join("");
}

function otherTitle(type = ""): string {
    const titles: Record<string, string> = {
        [clusterType]: "the cluster",
        [foundingType]: "cluster initialization",
        [pkiType]: "PKI",
        [stashType]: "records of the cluster",
        "random:index/randomBytes:RandomBytes": "encryption keys",
        "": "outside the cluster",
    };
    // "kubeadm:index:ExternalEtcd" becomes "external etcd".
    return titles[type] ?? (type.split(":").pop() as string).replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
}
