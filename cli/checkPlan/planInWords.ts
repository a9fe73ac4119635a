import { nothingChanges } from "../../components/cluster/plan/nothingChanges";
import { someNames } from "../../components/cluster/someNames";
import { clusterType, foundingType, loadBalancerType, pkiType } from "../../components/pulumi/clusterTypes";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { stashType } from "../../components/pulumi/pluginTypes";
import { losses, operations, resourcesOnce } from "./operations";
import { isStep, type Part } from "./part";
import type { Plan } from "./plan";

const roles: Record<string, string> = {
    [masterType]: "master",
    [workerType]: "worker",
    [etcdMemberType]: "etcd member",
    [loadBalancerType]: "load balancer",
};

/**
 * Describes a plan in Markdown for a pull request: the preview's messages, which say what happens to the hosts, then what only the
 * engine knows. These lines contain no values of the resources.
 */
export function planInWords(plan: Plan, parts: Part[], namesResources = false): string {
    const { stack, counts, lacksLogin, clusters, notes } = plan;
    const hidesUpdates = lacksLogin && counts.update > 0;
    // The program knows nothing of --replace and --target. So the engine's plan has the last word.
    const expectsNothing = clusters.every((name) =>
        notes.some((one) => one.about === name && one.text === nothingChanges),
    );
    const changed = hidesUpdates ? parts.flatMap(withoutLoginUpdates) : parts;
    const isNews = (part: Part): boolean =>
        !part.node || expectsNothing || losses(part).length > 0 || countsOf(part).replace > 0;
    const list = changed
        .filter((part) => namesResources || isNews(part))
        .flatMap((part) => [
            `- ${titleOf(part)}: ${counted(countsOf(part)).join(", ")}`,
            ...[...(namesResources ? [operations(part)] : []), ...losses(part)].map((line) => `  - ${line}`),
        ]);
    const isUnchanged = changed.length === 0 && (expectsNothing || counted(counts).length === 0);
    const paragraphs = [
        `### Plan of ${stack}`,
        ...notesOf(plan),
        ...warningsOf(plan),
        list.join("\n"),
        isUnchanged && (hidesUpdates ? "Nothing changes, as far as this preview can see." : "Nothing changes."),
        `Resources: ${[...counted(counts), `${counts.same ?? 0} unchanged`].join(", ")}`,
        hidesUpdates &&
            "This preview lacked the login key or known_hosts. So it may count unchanged steps as updates, and a new login does not show (docs/team.md#previews-in-ci).",
    ];
    return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

function notesOf({ clusters, notes }: Plan): string[] {
    return clusters.flatMap((cluster) =>
        notes
            .filter(({ about, text }) => about === cluster && text !== nothingChanges)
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

/** Leaves out the steps that may get only another connection, and a part that has no others. */
function withoutLoginUpdates(part: Part): Part[] {
    const resources = part.resources.filter(
        (one) => one.operation !== "update" || !isStep(one) || one.changed.length > 0,
    );
    return resources.length > 0 || part.component ? [{ ...part, resources }] : [];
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

function titleOf({ node, type = "" }: Part): string {
    return node ? `**${node}** (${roles[type]})` : `**${otherTitle(type)}**`;
}

function otherTitle(type: string): string {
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
