import { clusterType, foundingType, loadBalancerType, pkiType } from "../../components/pulumi/clusterTypes";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { stepTypes } from "../../components/pulumi/pluginTypes";
import { changesElsewhere } from "./changesElsewhere";
import { hostChanges } from "./hostChanges";
import { isKept } from "./nodeFate";
import { operations } from "./operations";
import { isRenewalClock, ofKinds, type Part } from "./part";
import type { Plan } from "./plan";
import { phaseOf } from "./rotation";

const roles: Record<string, string> = {
    [masterType]: "master",
    [workerType]: "worker",
    [etcdMemberType]: "etcd member",
    [loadBalancerType]: "load balancer",
};

/**
 * Describes a plan in Markdown for a pull request: the preview's summary, then a line for each host and each other part.
 * It contains no values of the resources, except for Kubernetes versions.
 */
export function planInWords(plan: Plan, parts: Part[], namesResources = false): string {
    const { stack, counts, summaries, warnings, lacksLogin } = plan;
    const hidesUpdates = lacksLogin && counts.update > 0;
    const shown = hidesUpdates ? parts.flatMap((part) => withoutLoginUpdates(part, parts, plan)) : parts;
    const list = shown
        .map((part) => `- ${lineOf(part, parts, plan)}${namesResources ? `\n  - ${operations(part)}` : ""}`)
        .join("\n");
    const hasOutage = summaries.some(({ text }) => text.includes(" with 1 master ")) && /restarts? its /.test(list);
    const paragraphs = [
        `### Plan of ${stack}`,
        ...summaries.map(({ cluster, text }) => (summaries.length > 1 ? `**${cluster}**: ${text}` : text)).sort(),
        ...warnings.map(({ cluster, text }) => `**Warning${summaries.length > 1 ? ` for ${cluster}` : ""}:** ${text}`),
        list || (hidesUpdates ? "Nothing changes, as far as this preview can see." : "Nothing changes."),
        hasOutage && "A cluster with one master has no API while that restarts.",
        `Resources: ${[...counted(counts), `${counts.same ?? 0} unchanged`].join(", ")}`,
        hidesUpdates &&
            "This preview lacked the login key or known_hosts. So it counts unchanged steps as updates, and a new login or SSH address does not show (docs/ci.md).",
    ];
    return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

function lineOf(part: Part, parts: Part[], plan: Plan): string {
    if (!part.node) {
        return `**${otherTitle(part.type)}**${otherChange(part)}: ${counted(countsOf(part)).join(", ")}`;
    }
    const changes = hostChanges(part, changesElsewhere(part.node, parts, plan));
    return `**${part.node}** (${roles[part.type ?? ""]}) ${changes.join("; ")}`;
}

/** Leaves out the steps that may get only another connection, and a part that has no others. */
function withoutLoginUpdates(part: Part, parts: Part[], plan: Plan): Part[] {
    const { rotation, renewal, encryption, etcdMembers } = changesElsewhere(part.node ?? "", parts, plan);
    const getKeys = rotation || renewal || encryption ? ofKinds(part, ["node", "maintain-etcd"]) : [];
    const resources = part.resources.filter(
        (one) =>
            one.operation !== "update" ||
            !part.type ||
            !one.types.some((type) => stepTypes.includes(type)) ||
            one.hasNewInput ||
            getKeys.includes(one),
    );
    return resources.length > 0 || part.component || etcdMembers ? [{ ...part, resources }] : [];
}

function countsOf({ component, resources }: Part): Plan["counts"] {
    const counts: Plan["counts"] = {};
    for (const { operation } of component ? [component, ...resources] : resources) {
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
        "random:index/randomBytes:RandomBytes": "encryption keys",
        "": "outside the cluster",
    };
    // "kubeadm:index:ExternalEtcd" becomes "external etcd".
    return titles[type] ?? (type.split(":").pop() as string).replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
}
