import { z } from "zod";
import { kubernetesVersion } from "./formats";

/** Schema of `upgrade`. */
export const upgrade = z.strictObject({
    maxUnavailable: z
        .int()
        .min(1)
        .optional()
        .describe(
            "Most workers that are upgraded or removed at the same time. Those that share a workload are never drained together. Default: a tenth of them, at least one. For masters, it is always one.",
        ),
    before: z
        .string()
        .min(1)
        .optional()
        .meta({ examples: ["./backup.sh"] })
        .describe(
            "Shell command that runs on this machine before the first node is upgraded to a new `kubernetesVersion`. If it fails, no node is upgraded. If you add a command after an upgrade, it may run once for that upgrade.",
        ),
    after: z
        .string()
        .min(1)
        .optional()
        .meta({ examples: ["kubectl wait --for=condition=Available deployments --all"] })
        .describe(
            "Shell command that runs on this machine after each node is upgraded. If it fails, no other node is upgraded.",
        ),
    rollBackFrom: kubernetesVersion
        .optional()
        .describe(
            "The version that the cluster runs now. It allows one rollback to a lower `kubernetesVersion`: an earlier patch release, or the minor version from which the cluster was upgraded.",
        ),
    acceptLoss: z
        .array(z.string().regex(/^[^\r\n]+$/, "must be one line, as the rehearsal prints it"))
        .optional()
        .meta({ examples: [["clustertrustbundles.certificates.k8s.io/example"]] })
        .describe("Objects and fields that a rollback may lose, by the names that its rehearsal prints."),
});
