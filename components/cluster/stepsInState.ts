import type { NetworkPart } from "../addons/networkChange";
import { clusterType } from "../pulumi/clusterTypes";
import type { ResourceOutputs } from "../pulumi/lastOutputs";
import { stepTypes } from "../pulumi/pluginTypes";
import { isInitialized } from "./summary";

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

/** The stdout of its commands, by their names. */
export function reportsInState(state: ResourceOutputs, cluster: string, id: string | undefined): Map<string, string> {
    const commands = resourcesInState(state, cluster, id).filter(({ type }) =>
        [...stepTypes, "command:local:Command"].includes(type),
    );
    return new Map(commands.map(({ name, outputs }) => [name, String(outputs?.stdout ?? "")]));
}

/** The objects or the release of its pod network. */
export function networkInState(state: ResourceOutputs, cluster: string, id: string | undefined): NetworkPart[] {
    const network = /^addons-network(-|$)/;
    return resourcesInState(state, cluster, id)
        .filter(({ type, name }) => /^kubernetes:.*(?<!Patch)$/.test(type) && network.test(name))
        .map((resource) => ({ ...resource, name: resource.name.replace(network, "") }));
}

/**
 * Checks whether the cluster has ever run. `recover` drops its steps, and a refused first run leaves its id and its keys.
 * But its component gets outputs only from a run that has passed the checks, and keeps them.
 */
export function hasHadCluster(state: ResourceOutputs, cluster: string, id: string | undefined): boolean {
    const { all, own } = clustersInState(state, cluster, id);
    const { outputs = {} } = all.find(({ type, name }) => type === clusterType && name === own) ?? {};
    return Object.keys(outputs).length > 0 || isInitialized(stepsInState(state, cluster, id));
}

/**
 * The resources of one cluster in the state. The engine does not return parents, so names decide: a resource belongs to the cluster with the
 * longest name that fits.
 */
function resourcesInState(state: ResourceOutputs, cluster: string, id: string | undefined) {
    const { all, own } = clustersInState(state, cluster, id);
    const longer = all.filter(({ type, name }) => type === clusterType && name.length > own.length);
    return all
        .filter(({ name }) => name.startsWith(`${own}-`))
        .filter(({ name }) => !longer.some((other) => name.startsWith(`${other.name}-`)))
        .map((resource) => ({ ...resource, name: resource.name.slice(own.length + 1) }));
}

/**
 * The resources of all clusters, and the name that this one has in the state.
 * @param id finds the cluster if this run renames it
 */
function clustersInState(state: ResourceOutputs, cluster: string, id: string | undefined) {
    const all = Object.entries(state).flatMap(([urn, resource]) => {
        const [, , path, ...name] = urn.split("::");
        const types = path.split("$");
        const one = { name: name.join("::"), type: types[types.length - 1], outputs: resource?.outputs };
        return types.includes(clusterType) ? [one] : [];
    });
    const own =
        all.find(({ outputs }) => id !== undefined && outputs?.result === id)?.name.replace(/-id$/, "") ?? cluster;
    return { all, own };
}
