import type { Upgrade } from "../../config/upgradePolicy";
import { ofKinds, type Part } from "./part";

/** Returns the planned upgrade of a node, or undefined if the node keeps its Kubernetes version or is new. */
export function upgradeOf(part: Part): Upgrade | undefined {
    const versions = ofKinds(part, ["node"])
        .map((resource) => resource.versions)
        .find(({ old, new: next }) => old && next);
    const { old: from, new: to } = versions ?? {};
    return from && to && from !== to ? { from, to } : undefined;
}
