import type { NetworkPart } from "../addons/networkChange";
import { clusterType } from "../pulumi/clusterTypes";
import type { ResourceOutputs } from "../pulumi/lastOutputs";
import { stepTypes } from "../pulumi/pluginTypes";

export interface StepInState {
    /** Without the cluster's name: "m1-join". */
    name: string;
    type: string;
}

/** The steps of one cluster in the state. */
export function stepsInState(state: ResourceOutputs, cluster: string, id: string | undefined): StepInState[] {
    return resourcesInState(state, cluster, id)
        .filter(({ type }) => stepTypes.includes(type))
        .map(({ type, name }) => ({ type, name }));
}

/** The objects or the release of its pod network. */
export function networkInState(state: ResourceOutputs, cluster: string, id: string | undefined): NetworkPart[] {
    const network = /^addons-network(-|$)/;
    return resourcesInState(state, cluster, id)
        .filter(({ type, name }) => /^kubernetes:.*(?<!Patch)$/.test(type) && network.test(name))
        .map((resource) => ({ ...resource, name: resource.name.replace(network, "") }));
}

/**
 * The resources of one cluster in the state. The engine does not return parents, so names decide: a resource belongs to the cluster with the
 * longest name that fits.
 * @param id finds the cluster if this run renames it
 */
function resourcesInState(state: ResourceOutputs, cluster: string, id: string | undefined) {
    const all = Object.entries(state).flatMap(([urn, resource]) => {
        const [, , path, ...name] = urn.split("::");
        const types = path.split("$");
        const one = { name: name.join("::"), type: types[types.length - 1], outputs: resource?.outputs };
        return types.includes(clusterType) ? [one] : [];
    });
    const own =
        all.find(({ outputs }) => id !== undefined && outputs?.result === id)?.name.replace(/-id$/, "") ?? cluster;
    const longer = all.filter(({ type, name }) => type === clusterType && name.length > own.length);
    return all
        .filter(({ name }) => name.startsWith(`${own}-`))
        .filter(({ name }) => !longer.some((other) => name.startsWith(`${other.name}-`)))
        .map((resource) => ({ ...resource, name: resource.name.slice(own.length + 1) }));
}
