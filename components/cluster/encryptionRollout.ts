import type * as pulumi from "@pulumi/pulumi";
import type { ClusterStepArgs } from "../nodes/clusterContext";

/**
 * Encrypts all data again with the present key, after all API servers can read with it. Without it, a rotation could
 * remove a key that data in etcd still needs.
 */
export function encryptAgain({ plan, pki, on, after }: ClusterStepArgs, opts: pulumi.CustomResourceOptions): void {
    if (plan.encryption) {
        const { generation, rotate, resources } = plan.encryption;
        const phase = `${generation}${rotate ? `-${rotate}` : ""}`;
        const inputs = { args: [phase, ...resources], files: pki.administratorFiles };
        on.host.register("encryption", inputs, { ...opts, dependsOn: after });
    }
}
