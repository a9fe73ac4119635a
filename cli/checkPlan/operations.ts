import { kindOf } from "../../components/pulumi/resourceNames";
import { isKept, isStep, ofKinds, type Part } from "./part";
import type { PlannedResource } from "./plan";

/** The two halves of a replacement. The engine lists the replacement itself, too. */
const halves = ["create-replacement", "delete-replaced"];

/** Lists the operations, with changed inputs in brackets: "create join, prepare; update back-ends (nginx.conf.new)". */
export function operations({ node, component, resources }: Part): string {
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

/** All resources of a part, each replacement once. Without its replacement, a half is left over from an earlier run. */
export function resourcesOnce({ component, resources }: Part): PlannedResource[] {
    const idOf = ({ types, name }: PlannedResource): string => [...types, name].join("$");
    const replaced = new Set(resources.filter(({ operation }) => operation === "replace").map(idOf));
    return [...(component ? [component] : []), ...resources]
        .filter((one) => !(halves.includes(one.operation) && replaced.has(idOf(one))))
        .map((one) => (one.operation === "delete-replaced" ? { ...one, operation: "delete" } : one));
}

/** Names what a part loses: "deletes Server w1, w2". The preview says what happens to a host, its steps and its records. */
export function losses(part: Part): string[] {
    const groups = new Map<string, string[]>();
    const records = ofKinds(part, ["record"]);
    for (const resource of resourcesOnce(part)) {
        if (
            !isKept(resource) &&
            !isStep(resource) &&
            !records.includes(resource) &&
            !(part.node && resource === part.component)
        ) {
            const group = `${lossOf(resource)} ${resource.types.at(-1)?.split(":").pop()}`;
            groups.set(group, [...(groups.get(group) ?? []), resource.name]);
        }
    }
    return [...groups].map(([group, names]) => `${group} ${names.sort().join(", ")}`).sort();
}

function lossOf({ operation, retained }: PlannedResource): string {
    if (operation.includes("replace")) {
        return "replaces";
    }
    // The engine discards a resource that the program has only read.
    return retained || operation === "discard" ? "drops from the state, but keeps" : "deletes";
}

function verb({ operation, retained }: PlannedResource): string {
    return operation === "delete" && retained ? "drop" : operation;
}

/** Returns a step's name without the node's name. A key, a request and a certificate are all called "certificate". */
function shortName({ types, name }: PlannedResource, node: string): string {
    const isSigner = types.at(-1) === "command:local:Command" && !kindOf(name, node);
    if (types.at(-1)?.startsWith("tls:") || isSigner) {
        return "certificate";
    }
    return name.startsWith(`${node}-`) ? name.slice(node.length + 1) : name;
}
