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
            "Seconds in which the workloads that a drain has evicted must be as ready as before. Otherwise the run stops. Default: 300.",
        ),
    onWorkloadTimeout: z
        .enum(["warn", "fail"])
        .optional()
        .describe("Has no effect: a workload that does not return always stops the run."),
});
