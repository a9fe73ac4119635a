import type { CompleteClusterConfig } from "../schema/cluster";
import { kubeletFields } from "../schema/componentFields";
import { cannotBePaused } from "../schema/host";
import { poolOf } from "../schema/pool";
import type { Mistake } from "./configError";
import { placedNodes, placedPools } from "./nodePaths";
import { unknownFieldsIn } from "./rejectedAtJoin";

/** Finds pools that do not exist, masters with a setting of workers, and fields of kubelet that kubeadm would drop without a word. */
export function poolMistakes(config: CompleteClusterConfig): Mistake[] {
    const names = Object.keys(config.pools ?? {});
    const ofNodes = placedNodes(config).flatMap(({ path, role, node: { pool } }) => {
        const words =
            role === "master"
                ? "must not be set on a master; give it labels, taints and kubeadm.patches of its own"
                : `"${pool}" is not in cluster.pools, which has ${names.join(", ") || "none"}; add it there, or correct the name`;
        return pool === undefined || (role === "worker" && names.includes(pool))
            ? []
            : { path: `${path}.pool`, words, comparedWith: ["cluster.pools"] };
    });
    const ofPools = placedPools(config).flatMap(({ path, pool }) =>
        unknownFieldsIn(`${path}.kubeletConfiguration`, pool.kubeletConfiguration ?? {}, kubeletFields),
    );
    const paused = placedNodes(config).filter(({ role, node }) => role === "master" && node.paused);
    return [...ofNodes, ...ofPools, ...paused.map(({ path }) => ({ path: `${path}.paused`, words: cannotBePaused }))];
}

/** Gives workers the SSH settings of their pools. This comes before the checks, which tell hosts apart by port and bastion. */
export function withSshOfPools(config: CompleteClusterConfig): CompleteClusterConfig {
    const workers = config.workers.map((worker) => {
        const { ssh } = poolOf(config, worker);
        return ssh ? { ...worker, ssh: { ...ssh, ...worker.ssh } } : worker;
    });
    return { ...config, workers };
}
