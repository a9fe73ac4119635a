import { z } from "zod";
import { externalCa } from "./externalCa";
import { nodeName } from "./formats";

/** Schema of `pki`. */
export const pki = z.strictObject({
    generation: z
        .int()
        .min(1)
        .default(1)
        .describe("Generation of the current CAs and service-account key. Each rotation ends with the next number."),
    rotate: z
        .enum(["trust", "sign"])
        .optional()
        .describe(
            "Phase of a rotation: with `trust`, the cluster trusts the next generation too, and with `sign`, it uses it (docs/security.md#rotate-the-cas).",
        ),
    administrator: z
        .int()
        .min(1)
        .default(1)
        .describe(
            "Number of the administrator's kubeconfig, the stack output `kubeconfig`. Add 1 to create a new one and to revoke the current one in the same `pulumi up`.",
        ),
    revoked: z
        .array(nodeName)
        .default([])
        .describe(
            "Workers that were stolen or compromised. They are removed without a connection to them, and the API servers reject their identity. Keep the names here until the CAs are rotated.",
        )
        .meta({ examples: [["w3"]] }),
    external: externalCa
        .optional()
        .describe("Your own CAs, whose keys Pulumi never sees. Only for a new cluster: an existing one keeps its CAs."),
});

/** Schema of `certificates`. */
export const certificates = z.strictObject({
    renewBeforeDays: z
        .int()
        .min(0)
        .default(30)
        .describe(
            "`pulumi up` renews its own credentials and the masters' certificates this many days before they expire, and in the second half of their validity if only it can sign them.",
        ),
    warnBeforeDays: z
        .int()
        .min(0)
        .default(60)
        .describe("`pulumi up` and `pulumi preview` warn this many days before the certificate of a CA expires."),
});
