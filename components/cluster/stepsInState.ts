import { clusterType } from "../pulumi/clusterTypes";
import type { ResourceOutputs } from "../pulumi/lastOutputs";
import { stepTypes } from "../pulumi/pluginTypes";

export interface StepInState {
    /** Without the cluster's name: "m1-join". */
    name: string;
    type: string;
}

/**
 * The steps of one cluster in the state. The engine does not return parents, so names decide: a step belongs to the cluster with the
 * longest name that fits.
 * @param id finds the cluster if this run renames it
 */
export function stepsInState(state: ResourceOutputs, cluster: string, id: string | undefined): StepInState[] {
    const all = Object.entries(state).flatMap(([urn, resource]) => {
        const [, , path, ...name] = urn.split("::");
        const types = path.split("$");
        const one = { name: name.join("::"), type: types[types.length - 1], result: resource?.outputs?.result };
        return types.includes(clusterType) ? [one] : [];
    });
    const own = all.find(({ result }) => id !== undefined && result === id)?.name.replace(/-id$/, "") ?? cluster;
    const longer = all.filter(({ type, name }) => type === clusterType && name.length > own.length);
    return all
        .filter(({ type, name }) => stepTypes.includes(type) && name.startsWith(`${own}-`))
        .filter(({ name }) => !longer.some((other) => name.startsWith(`${other.name}-`)))
        .map(({ type, name }) => ({ type, name: name.slice(own.length + 1) }));
}
