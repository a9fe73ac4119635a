import { isDeepStrictEqual } from "node:util";
import { taintsOf } from "../../config/pools";
import type { ClusterConfig } from "../../config/schema/cluster";
import { allowsPods, type Taint } from "../../config/schema/pool";
import type { Host } from "./configuration";

type Entry = ClusterConfig["masters"][number];

export interface ChosenTaints {
    config: ClusterConfig;
    /** What the user should know about the choice. */
    notes: string[];
}

/**
 * Gives taints to the nodes for which the settings name none. Adopted nodes keep those of their Nodes. Without a worker, new
 * masters get none, unless an adopted master keeps pods away.
 * @param present the cluster that the stack file has already. Its nodes keep their taints
 */
export function withTaints(config: ClusterConfig, hosts: Host[], present?: Partial<ClusterConfig>): ChosenTaints {
    if (present) {
        const entries = [present.masters ?? [], present.workers ?? []].flat();
        return { config: withEach(config, (name) => entries.find((one) => one?.name === name)?.taints), notes: [] };
    }
    const running = new Map(hosts.flatMap(({ node }) => (node ? [[node.name, node.taints] as const] : [])));
    const needsMasters =
        !config.workers?.length &&
        config.masters.every(({ name, adopt }) => {
            const taints = running.get(name);
            return taints ? allowsPods(taints) : !adopt;
        });
    const chosen = withEach(config, (name, role) => {
        const taints = running.get(name) ?? (needsMasters ? [] : undefined);
        return isDeepStrictEqual(taints, taintsOf({}, {}, role)) ? undefined : taints;
    });
    const opened = chosen.masters.filter(({ taints }, index) => taints?.length === 0 && !config.masters[index].taints);
    const names = opened.map(({ name }) => name).join(", ");
    const reason = needsMasters ? "There is no worker, so pods run on the masters" : "Masters run pods already";
    return { config: chosen, notes: names ? [`${reason}: the stack file has 'taints: []' for ${names}.`] : [] };
}

function withEach(config: ClusterConfig, choose: (name: string, role: string) => Taint[] | undefined): ClusterConfig {
    const completed = (entries: Entry[], role: string): Entry[] =>
        entries.map((entry) => {
            const taints = entry.taints ?? choose(entry.name, role);
            return taints ? { ...entry, taints } : entry;
        });
    const { masters, workers } = config;
    return {
        ...config,
        masters: completed(masters, "master"),
        ...(workers && { workers: completed(workers, "worker") }),
    };
}
