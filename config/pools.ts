import { merge } from "./defaults/merge";
import { writeYaml } from "./files/writeYaml";
import type { CompleteClusterConfig, NodeConfig } from "./schema/cluster";
import { kubeletFields } from "./schema/componentFields";
import { allowsPods, type Pool, poolOf, type Taint, taintId } from "./schema/pool";
import { withBooleanWords } from "./validation/booleanWords";

/** kubeadm applies patches in the order of their names. "%" comes before all that users' names usually have. */
const poolPatch = "kubeletconfiguration%pool+merge.yaml";

/** Source: kubeadm, app/constants, ControlPlaneTaint */
const ofMasters: Taint[] = [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }];

/** Returns a worker with the settings of its pool. */
export function withPool(config: CompleteClusterConfig, worker: NodeConfig): NodeConfig {
    if (!worker.pool) {
        return worker;
    }
    const { labels, paused, kubeletConfiguration = {}, kubeletExtraArgs } = poolOf(config, worker);
    const patch = writeYaml(withBooleanWords(kubeletConfiguration, kubeletFields), { lineWidth: 0 });
    const kubeadm = {
        ...(kubeletExtraArgs && { nodeRegistration: { kubeletExtraArgs } }),
        ...(Object.keys(kubeletConfiguration).length > 0 && { patches: { [poolPatch]: patch } }),
    };
    return {
        ...worker,
        ...(paused && { paused: worker.paused ?? paused }),
        labels: { ...labels, ...worker.labels },
        taints: taintsOf(config, worker, "worker"),
        kubeadm: merge(kubeadm, worker.kubeadm) as NodeConfig["kubeadm"],
    };
}

/** The workers that a run may change. */
export function activeWorkers({ workers }: { workers: NodeConfig[] }): NodeConfig[] {
    return workers.filter(({ paused }) => !paused);
}

export function pausedWorkers({ workers }: { workers: NodeConfig[] }): NodeConfig[] {
    return workers.filter(({ paused }) => paused);
}

/** The masters whose configured taints allow pods without tolerations. */
export function mastersForPods({ masters }: { masters: NodeConfig[] }): NodeConfig[] {
    return masters.filter((master) => allowsPods(taintsOf({}, master, "master")));
}

/** Those masters, and the workers of that kind. */
export function nodesForPods(plan: { masters: NodeConfig[]; workers: NodeConfig[] }): NodeConfig[] {
    return [...mastersForPods(plan), ...plan.workers.filter(({ taints = [] }) => allowsPods(taints))];
}

/** The taints that a node joins with. */
export function taintsOf(
    config: { pools?: Record<string, Pick<Pool, "taints">> },
    node: Pick<NodeConfig, "pool" | "taints">,
    role: string,
): Taint[] {
    const all = [...(poolOf(config, node).taints ?? []), ...(node.taints ?? (role === "master" ? ofMasters : []))];
    return [...new Map(all.map((taint) => [taintId(taint), taint])).values()];
}
