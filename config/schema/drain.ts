import { z } from "zod";

/** Schema of `drain`. */
export const drain = z.strictObject({
    timeoutSeconds: z
        .int()
        .min(1)
        .max(7200)
        .default(180)
        .describe(
            "Seconds in which pods must leave a node that is removed, upgraded or `drained`. PodDisruptionBudgets are respected.",
        ),
    onTimeout: z
        .enum(["fail", "delete"])
        .default("fail")
        .describe(
            "Action for pods that remain after that time, or that no controller recreates: `fail` stops and lists them, `delete` deletes them.",
        ),
    workloadTimeoutSeconds: z
        .int()
        .min(0)
        .max(86_400)
        .optional()
        .meta({ examples: [900] })
        .describe(
            "Seconds to wait, before the next node is drained, until the evicted workloads are as ready as before. Default: 300.",
        ),
    onWorkloadTimeout: z
        .enum(["warn", "fail"])
        .optional()
        .describe(
            "Action if the evicted workloads are not ready in time: `warn` continues, `fail` stops the run. Default: `warn`.",
        ),
});
