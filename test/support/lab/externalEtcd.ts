import { cluster } from "./parts";

export const members = ["e1", "e2", "e3"];

/** What a part needs for these nodes, with three members of an external etcd, and the plugin. */
export function withExternalEtcd(nodes: string[], settings = (_present) => ({})) {
    return {
        hosts: [...nodes, ...members],
        settings: (present) => ({ ...settings(present), ...cluster.withPlugin() }),
    };
}
