import { z } from "zod";

const resource = z
    .string()
    .regex(/^(secrets|configmaps|(?!.*\.k8s\.io$)[a-z0-9-]+\.[a-z0-9-]+\.[a-z0-9.-]+)$/, {
        error: "must be secrets, configmaps, or a custom resource with its group, such as backups.example.com, but not of a group of Kubernetes (k8s.io)",
    })
    .meta({ examples: ["secrets"] });

/** Settings of the encryption at rest: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/ */
export const encryption = z.strictObject({
    resources: z
        .array(resource)
        .min(1)
        .default(["secrets"])
        .describe("Resources that are encrypted. To change them, first stop the encryption.")
        .meta({ examples: [["secrets", "configmaps"]] }),
    generation: z
        .int()
        .min(0)
        .default(1)
        .describe("Generation of the present key. Each rotation ends with the next number. `0`: plain text."),
    rotate: z
        .enum(["read", "write", "decrypt"])
        .optional()
        .describe(
            "Phase of a key rotation: `read`, then `write`. `decrypt` prepares for `encryption: false` (docs/security.md#encryption-at-rest).",
        ),
});

export type EncryptionConfig = z.output<typeof encryption>;
