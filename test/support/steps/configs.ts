import type { ClusterConfig } from "../../../config/schema/cluster";
import { hostKey, smallCluster } from "../configs/examples";

export const addresses: Record<string, string> = {
    lb: "192.0.2.10",
    m1: "192.0.2.11",
    m2: "192.0.2.12",
    m3: "192.0.2.13",
    w1: "192.0.2.21",
    e1: "192.0.2.31",
    e2: "192.0.2.32",
    e3: "192.0.2.33",
};

/** Clusters are created with the old version, so that each of them can be upgraded. */
export const versions = { old: "1.36.3", new: "1.37.2" };

/** Stands for the sandbox's folder with the bundles. */
export const bundles = "file:///bundles";

interface Changes {
    version?: string;
    etcdVersion?: string;
    /** Settings of hosts, by name. */
    hosts?: Record<string, object>;
}

/** m1, m2, m3 and w1. */
export function stacked({ version = versions.old, hosts }: Changes = {}): ClusterConfig {
    return smallCluster({
        kubernetesVersion: version,
        packages: { source: "bundle", url: `${bundles}/${version}` },
        masters: entries(["m1", "m2", "m3"], hosts),
        workers: entries(["w1"], hosts),
    });
}

/** The same nodes, with etcd on e1, e2 and e3. */
export function external(changes: Changes = {}): ClusterConfig {
    const hosts = entries(["e1", "e2", "e3"], changes.hosts);
    return { ...stacked(changes), etcd: { topology: "external", hosts, version: changes.etcdVersion ?? "3.6.8-0" } };
}

function entries(names: string[], settings: Changes["hosts"] = {}) {
    return names.map((name) => ({ name, host: addresses[name], hostKey, ...settings[name] }));
}
