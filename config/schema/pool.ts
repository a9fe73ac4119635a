import { z } from "zod";
import { labelKey, labelValue } from "./formats";
import { hostFields } from "./host";
import { argumentsOf, kubeletConfigurationOfPool } from "./kubeadm";
import { extraPackages } from "./packages";

export const taint = z
    .strictObject({
        key: labelKey.meta({ examples: ["example.com/dedicated"] }),
        value: labelValue.optional(),
        effect: z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]).meta({ examples: ["NoSchedule"] }),
    })
    .meta({ examples: [{ key: "example.com/dedicated", value: "batch", effect: "NoSchedule" }] });

export type Taint = z.output<typeof taint>;

export const labels = z.record(labelKey, labelValue).meta({ examples: [{ "example.com/disk": "ssd" }] });

const onlyOfCluster = (name: string): z.ZodOptional<z.ZodNever> =>
    z.never({ error: `cannot be set here: use cluster.containerd.${name}` }).optional();

/** Settings that several workers share. They override the cluster's, and a worker's own override them. */
export const pool = z.strictObject({
    labels: labels.optional().describe("Labels of the Nodes."),
    taints: z.array(taint).optional().describe("Taints of the Nodes."),
    paused: z
        .boolean()
        .optional()
        .describe("Pauses the workers of this pool, unless they have the setting themselves."),
    ssh: hostFields.ssh.describe("SSH settings that differ from the cluster's."),
    kubeletConfiguration: kubeletConfigurationOfPool.optional().describe("Fields of KubeletConfiguration."),
    kubeletExtraArgs: argumentsOf.describe("Arguments of kubelet."),
    containerd: z
        .looseObject({ upgrade: onlyOfCluster("upgrade"), registryCas: onlyOfCluster("registryCas") })
        .optional()
        .describe("Settings of containerd, as in its config.toml (version 3)."),
    packages: z
        .strictObject({ extra: extraPackages.describe("Packages that its workers get, in addition to the cluster's.") })
        .optional()
        .describe("Packages of the distribution."),
});

export type Pool = z.output<typeof pool>;

export function poolOf({ pools = {} }: { pools?: Record<string, Pool> }, { pool: name = "" }: { pool?: string }): Pool {
    return Object.hasOwn(pools, name) ? pools[name] : {};
}

/** A Node has one taint for each key and effect. */
export function taintId({ key, effect }: Taint): string {
    return `${key}:${effect}`;
}

/** Whether a pod without tolerations can be scheduled on a Node with these taints. */
export function allowsPods(taints: Taint[]): boolean {
    return taints.every(({ effect }) => effect === "PreferNoSchedule");
}
