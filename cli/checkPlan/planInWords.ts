import { clusterType, foundingType, pkiType } from "../../components/pulumi/clusterTypes";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { isKept, nodeFate } from "./nodeFate";
import { isRenewalClock, ofKinds, type Part } from "./part";
import type { Plan, PlannedResource } from "./plan";
import { phaseOf } from "./rotation";
import { upgradeOf } from "./upgrade";

const roles: Record<string, string> = {
    [masterType]: "master",
    [workerType]: "worker",
    [etcdMemberType]: "etcd member",
};

/** The two halves of a replacement. The engine lists the replacement itself, too. */
const halves = ["create-replacement", "delete-replaced"];

/**
 * Describes a plan in Markdown for a pull request: a line for each node, etcd member and other part. It contains names,
 * types, operations and Kubernetes versions, and no other values.
 */
export function planInWords({ stack, resources, unchanged }: Plan, parts: Part[]): string {
    const lines = parts.map((part) => `- ${title(part)}: ${operations(part)}`);
    const count = (operation: string) => resources.filter((resource) => resource.operation === operation).length;
    const counts = ["create", "update", "delete", "replace"]
        .filter((operation) => count(operation) > 0)
        .map((operation) => `${count(operation)} to ${operation}`);
    return `### Plan of ${stack}\n\n${lines.length > 0 ? lines.join("\n") : "Nothing changes."}\n\n${[...counts, `${unchanged} unchanged`].join(", ")}\n`;
}

function title(part: Part): string {
    if (!part.node) {
        return `**${otherTitle(part.type)}**${part.type === pkiType ? changeOfPki(part) : ""}`;
    }
    const fate = {
        joins: " joins the cluster",
        leaves: " leaves the cluster",
        "is lost": " is marked lost: another host removes it from the cluster, and nothing runs on it",
        "was removed": " was removed earlier: only its state is deleted, and nothing runs",
        "is replaced": " has a replaced step, which its host repeats or refuses",
        stays: [change(part), turnInRound(part)].filter(Boolean).join(" and"),
    }[nodeFate(part)];
    return `**${part.node}** (${roles[part.type ?? ""]})${fate}`;
}

/** Describes the change of a node that stays. Its resource has the version, and a digest of the settings. */
function change(part: Part): string {
    const upgrade = upgradeOf(part);
    if (upgrade) {
        return ` goes from Kubernetes ${upgrade.from} to ${upgrade.to} (rolling update)`;
    }
    const differs = ofKinds(part, ["node"]).some(({ changed }) => changed.includes("command"));
    return differs ? " gets new settings (rolling update)" : "";
}

/** The generation is in the step's command. A plan does not tell whether the host has had it already. */
function turnInRound(part: Part): string {
    const hasTurn = ofKinds(part, ["patch"]).some(
        ({ operation, changed }) => operation === "create" || changed.includes("command"),
    );
    return hasTurn ? " may be patched and rebooted (maintenance)" : "";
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
    // "kubeadm:index:LoadBalancer" becomes "load balancer".
    return titles[type] ?? (type.split(":").pop() as string).replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
}

/** Lists the operations, with changed inputs in brackets: "create join, prepare; update back-ends (nginx.conf.new)". */
function operations({ node, component, resources }: Part): string {
    const groups = new Map<string, Set<string>>();
    const add = (resource: PlannedResource, name: string) => {
        if (!halves.includes(resource.operation)) {
            const inputs = [...resource.changed].sort().join(", ");
            const group = [verb(resource), inputs].join("|");
            groups.set(group, (groups.get(group) ?? new Set()).add(name));
        }
    };
    for (const resource of resources) {
        add(resource, node ? shortName(resource, node) : resource.name);
    }
    if (component && (!node || resources.length === 0)) {
        add(component, component.name);
    }
    return [...groups]
        .map(([group, names]) => {
            const [operation, inputs] = group.split("|");
            return `${operation} ${[...names].sort().join(", ")}${inputs && ` (${inputs})`}`;
        })
        .sort()
        .join("; ");
}

function verb({ operation, retained }: PlannedResource): string {
    return operation === "delete" && retained ? "drop" : operation;
}

/** Returns a step's name without the node's name. A key, a request and a certificate are all called "certificate". */
function shortName({ types, name }: PlannedResource, node: string): string {
    if (types.at(-1)?.startsWith("tls:") || types.at(-1) === "command:local:Command") {
        return "certificate";
    }
    return name.startsWith(`${node}-`) ? name.slice(node.length + 1) : name;
}
