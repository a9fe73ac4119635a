import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterConfig } from "../../../config/schema/cluster";
import type { LabCluster } from "./labCluster";

/** The settings of a cluster with a virtual machine. Each other node needs `ownWorkarounds` and `restrictOomScores`. */
export function withoutWorkarounds(): Partial<ClusterConfig> {
    return {
        swap: "disable",
        containerd: undefined,
        // The other nodes may not change this limit. kube-proxy finds it right there, and sets it on the virtual machine.
        kubeadm: { kubeProxyConfiguration: { conntrack: { maxPerCore: 1, min: conntrackOfMachine() } } },
    };
}

/** The lab's workarounds, as the `kubeadm` settings of one host. */
export function ownWorkarounds(cluster: LabCluster) {
    const { kubeadm } = cluster.config([], []);
    return {
        nodeRegistration: { ignorePreflightErrors: kubeadm?.ignorePreflightErrors },
        patches: { "kubeletconfiguration+merge.yaml": JSON.stringify(kubeadm?.kubeletConfiguration) },
    };
}

export async function restrictOomScores({ lab }: LabCluster, host: string): Promise<void> {
    await lab.ssh(host, "mkdir -p /etc/containerd/conf.d && cat >/etc/containerd/conf.d/lab.toml", {
        stdin: 'version = 3\n[plugins."io.containerd.cri.v1.runtime"]\nrestrict_oom_score_adj = true\n',
    });
}

export function conntrackOfMachine(): number {
    return Number(readFileSync("/proc/sys/net/netfilter/nf_conntrack_max", "utf8"));
}

/** Repeats the check until it passes. After ten minutes, throws its error. */
export async function eventually<T>(check: () => Promise<T>): Promise<T> {
    for (const end = Date.now() + 600_000; ; await sleep(2000)) {
        try {
            return await check();
        } catch (error) {
            if (Date.now() > end) {
                throw error;
            }
        }
    }
}
