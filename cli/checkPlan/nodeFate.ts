import { workerType } from "../../components/pulumi/nodeTypes";
import { kinds } from "../../components/pulumi/resourceNames";
import { ofKinds, type Part } from "./part";
import type { PlannedResource } from "./plan";

/** What a plan does to a node or an etcd member. */
export type NodeFate =
    | "joins"
    | "leaves"
    /** Marked lost: another host removes it from the cluster. */
    | "is lost"
    /** Removed from the cluster earlier: the plan only deletes its state, and runs nothing. */
    | "was removed"
    | "stays";

/** Operations that keep a resource. Every other operation, known or unknown, counts as a removal. */
const keeping = ["same", "create", "update", "read", "refresh", "import"];

export function isKept({ operation }: PlannedResource): boolean {
    return keeping.includes(operation);
}

export function nodeFate(part: Part): NodeFate {
    const { type, component } = part;
    if (ofKinds(part, kinds.removal).some(({ operation }) => operation === "create")) {
        return "is lost";
    }
    if (component && !isKept(component)) {
        return wasLost(part) ? "was removed" : "leaves";
    }
    // A worker's component says nothing: a migration creates it for a worker that has joined.
    const made = type === workerType ? ofKinds(part, ["join"])[0] : component;
    return made?.operation === "create" ? "joins" : "stays";
}

export function wasLost(part: Part): boolean {
    return ofKinds(part, ["record"]).some((record) => record.wasLost);
}
