import { masterType } from "../../components/pulumi/nodeTypes";
import { kindOf } from "../../components/pulumi/resourceNames";
import { parseUrn } from "../../components/pulumi/urn";
import { changesElsewhere, clusterOf, runsAnotherCommand } from "./changesElsewhere";
import { nodeFate } from "./nodeFate";
import { ofKinds, type Part } from "./part";
import type { Plan } from "./plan";

/** Whether this is the only master of its cluster, and may restart its API server. New masters join after that. */
export function stopsApi(part: Part, parts: Part[], plan: Plan): boolean {
    if (part.type !== masterType || nodeFate(part) !== "stays" || hasOtherMaster(part, parts, plan)) {
        return false;
    }
    const { rotation, renewal, encryption, etcdMembers } = changesElsewhere(part.node ?? "", parts, plan);
    const getsKeys = rotation || renewal || encryption;
    const updates = ofKinds(part, ["node"]).filter(({ operation }) => operation === "update");
    return etcdMembers || updates.some((step) => getsKeys || runsAnotherCommand(step));
}

/** A plan leaves out unchanged masters. But masters change one at a time, so each waits for a step of another one. */
function hasOtherMaster(part: Part, parts: Part[], plan: Plan): boolean {
    const { node = "" } = part;
    const isOfOther = (urn: string): boolean => {
        const { types, name } = parseUrn(urn);
        return types.includes(masterType) && /-(stage|node)$/.test(name) && !kindOf(name, node);
    };
    const others = parts.filter((one) => one.type === masterType && one.node !== node && nodeFate(one) !== "joins");
    return (
        others.some((other) => clusterOf(other.node ?? "", plan) === clusterOf(node, plan)) ||
        ofKinds(part, ["node"]).some(({ formerDependencies }) => formerDependencies.some(isOfOther))
    );
}
