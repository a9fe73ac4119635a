import type { CompleteClusterConfig } from "../schema/cluster";
import type { Mistake } from "./configError";

interface Choice {
    path: string;
    chosen?: string;
    /** Names of all listed hosts, in use or not. */
    listed: string[];
}

/** Finds a host that is chosen to initialize the cluster or etcd but is not listed. The state would record it. */
export function initMistakes(config: CompleteClusterConfig): Mistake[] {
    return choices(config)
        .filter(({ chosen, listed }) => chosen !== undefined && !listed.includes(chosen))
        .map(({ path, chosen, listed }) => ({
            path,
            words: `"${chosen}" is not one of ${listed.join(", ")}; remove the setting if the cluster exists`,
        }));
}

function choices({ initMaster, masters, etcd }: CompleteClusterConfig): Choice[] {
    const names = (hosts: { name: string }[]) => hosts.map(({ name }) => name);
    return [
        { path: "cluster.initMaster", chosen: initMaster, listed: names(masters) },
        ...(etcd.topology === "external"
            ? [{ path: "cluster.etcd.initHost", chosen: etcd.initHost, listed: names(etcd.hosts) }]
            : []),
    ];
}
