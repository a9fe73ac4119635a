import { keepsOwnSettings } from "../schema/adoption";
import type { CompleteClusterConfig } from "../schema/cluster";
import { allowsPods } from "../schema/pool";
import type { Mistake } from "./configError";
import { placedNodes, placedPools } from "./nodePaths";

/** Finds duplicate taints of a node: Kubernetes accepts one value for each key and effect. */
export function taintMistakes(config: CompleteClusterConfig): Mistake[] {
    const pools = placedPools(config).map(({ path, pool }) => ({ path, node: pool }));
    return [...placedNodes(config), ...pools].flatMap(({ path, node }) =>
        (node.taints ?? []).flatMap(({ key, effect }, index, all) => {
            const earlier = all.findIndex((other) => other.key === key && other.effect === effect);
            return earlier === index
                ? []
                : [
                      {
                          path: `${path}.taints[${index}]`,
                          words: `${key}:${effect} is already set as taints[${earlier}]; a node has only one taint for each key and effect`,
                      },
                  ];
        }),
    );
}

/**
 * Warns about a cluster in which no ordinary pod could run. Until an adopted cluster is managed, its masters keep the taints
 * that they have.
 * @param config with only the nodes in use
 */
export function taintWarnings(config: CompleteClusterConfig): string[] {
    // Without the setting, a master has kubeadm's taint.
    const takesPods = config.masters.some(({ taints }) => taints && allowsPods(taints));
    return takesPods || config.workers.length > 0 || keepsOwnSettings(config)
        ? []
        : [
              "cluster.workers: there is none, and all masters are configured with taints, so pods without a toleration stay Pending; add a worker, or set 'taints: []' on the masters",
          ];
}
