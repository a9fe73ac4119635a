import { previousCluster } from "../../components/cluster/previousCluster";
import { clusterType } from "../../components/pulumi/clusterTypes";
import { masterType, workerType } from "../../components/pulumi/nodeTypes";
import { commandType, stashType } from "../../components/pulumi/pluginTypes";

/** The state after these masters (m1) and workers have joined. @param more outputs of further steps and records, by their names */
export function stateOf(cluster, hosts, more = {}) {
    const urn = (type, name) => `urn:pulumi:s::p::${clusterType}$${type}::${cluster}-${name}`;
    const typeOf = (name) => (name.endsWith("-record") ? stashType : commandType);
    const ofStep = (name) => urn(`${name[0] === "m" ? masterType : workerType}$${typeOf(name)}`, name);
    const steps = hosts.flatMap((host) => ["first-master-found", `${host}-host`, `${host}-join`]);
    return {
        [`urn:pulumi:s::p::${clusterType}::${cluster}`]: {},
        [urn("random:index/randomUuid:RandomUuid", "id")]: { outputs: { result: `id of ${cluster}` } },
        ...Object.fromEntries([...steps, ...Object.keys(more)].map((step) => [ofStep(step), { outputs: more[step] }])),
    };
}

export const previousWith = (hosts, more = {}) => previousCluster(stateOf("prod", hosts, more), "prod");
