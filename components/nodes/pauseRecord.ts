import { isTree } from "../../config/defaults/merge";
import type { ClusterConfig } from "../../config/schema/cluster";
import { poolOf } from "../../config/schema/pool";
import { shortDigest } from "../hostFiles/shortDigest";

/** What a node must share with the masters, or it loses its connection to them. */
export interface Foundations {
    endpoint?: string;
    /** The settings of `pki`. */
    generation: number;
    rotate?: "trust" | "sign";
}

/** What the state keeps about a paused worker that has joined. */
export interface PauseRecord {
    /** These two are from before its pause. */
    foundations?: Foundations;
    settings: Record<string, string>;
    /** For `status`: "Kubernetes 1.37.2", "two settings", "patch round 4". */
    lacks: string[];
}

/** Digests of the settings that the user has written and that reach this worker, by their paths. */
export function settingsOfWorker(config: ClusterConfig, name: string): Record<string, string> {
    const { kubeadm = {}, containerd, proxy, swap, selinux, firewall, networkManager } = config;
    const { labels, taints, drained, pool, kubeadm: own } = config.workers?.find((one) => one.name === name) ?? {};
    const { ssh, paused, ...ofPool } = poolOf(config as Parameters<typeof poolOf>[0], { pool });
    const patches = Object.entries(kubeadm.patches ?? {}).filter(([file]) => file.startsWith("kubeletconfiguration"));
    const ofKubelet = [kubeadm.kubeletConfiguration, kubeadm.nodeRegistration, Object.fromEntries(patches)];
    const ofHost = { containerd, proxy, swap, selinux, firewall, networkManager };
    return Object.fromEntries(
        leavesOf({ ...ofKubelet, ofHost, ofPool, labels, taints, drained: drained || undefined, own }, ""),
    );
}

function leavesOf(value: unknown, path: string): [path: string, digest: string][] {
    if (isTree(value)) {
        return Object.entries(value).flatMap(([key, one]) => leavesOf(one, `${path}/${key}`));
    }
    return value === undefined ? [] : [[shortDigest(path), shortDigest(JSON.stringify(value))]];
}

/** "w1 is paused, and lacks Kubernetes 1.37.2, two settings", without the name. */
export function pauseInWords(lacks: string[]): string {
    return `is paused${lacks.length > 0 ? `, and lacks ${lacks.join(", ")}` : ""}`;
}
