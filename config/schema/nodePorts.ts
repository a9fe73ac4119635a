import type { CompleteClusterConfig } from "./cluster";

/** The forms are FIRST-LAST, FIRST+MORE and PORT. Source: kubernetes/apimachinery, pkg/util/net/port_range.go */
export function nodePortRange({ kubeadm }: Pick<CompleteClusterConfig, "kubeadm">): string {
    const given = (kubeadm.clusterConfiguration.apiServer?.extraArgs ?? [])
        .filter(({ name }) => name === "service-node-port-range")
        .at(-1);
    const range = /^(\d+)(?:([-+])(\d+))?$/.exec(given?.value.trim() ?? "");
    if (!range) {
        return "30000-32767";
    }
    const [, first, sign, second] = range;
    const last = sign === "+" ? Number(first) + Number(second) : Number(second ?? first);
    return last === Number(first) ? `${last}` : `${Number(first)}-${last}`;
}

export function isNodePort(port: number, config: Pick<CompleteClusterConfig, "kubeadm">): boolean {
    const [first, last = first] = nodePortRange(config).split("-").map(Number);
    return port >= first && port <= last;
}
