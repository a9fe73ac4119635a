import { z } from "zod";
import { oneWord, url } from "./formats";

const s3 = z.strictObject({
    endpoint: url(["https", "http"], "https://s3.eu-central-1.amazonaws.com").describe("URL of the S3 service."),
    bucket: oneWord.describe("Name of the bucket, which exists.").meta({ examples: ["snapshots"] }),
    region: oneWord.default("us-east-1").describe("Region in the signatures of requests."),
    prefix: oneWord
        .optional()
        .describe("Prefix of the objects' names. Default: the cluster's name and `/`.")
        .meta({ examples: ["prod/"] }),
    accessKeyId: oneWord
        .describe("Access key. Its secret is the stack's secret `s3SecretAccessKey`.")
        .meta({ examples: ["AKIAIOSFODNN7EXAMPLE"] }),
    keepDays: z
        .int()
        .min(1)
        .default(60)
        .describe("Days after which a stored snapshot is deleted.")
        .meta({ examples: [60] }),
});

/** Settings of regular snapshots of etcd. */
export const snapshots = z.strictObject({
    intervalHours: z
        .int()
        .min(1)
        .max(168)
        .default(6)
        .describe("Hours between two snapshots.")
        .meta({ examples: [6] }),
    keep: z
        .int()
        .min(0)
        .max(1000)
        .default(8)
        .describe("Number of snapshots that each member keeps. With `0`, none is taken on a schedule.")
        .meta({ examples: [8] }),
    s3: s3
        .optional()
        .describe(
            "Bucket that gets an encrypted copy of each regular snapshot. If unset, snapshots stay on the hosts.",
        ),
    recipients: z
        .array(z.string().regex(/^age1[a-z0-9]{58}$/, { error: "must be a public key of age, which begins with age1" }))
        .default([])
        .describe("Public keys of age that can decrypt stored snapshots, in addition to the stack's own key.")
        .meta({ examples: [["age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"]] }),
});

/** The prefix of a cluster's uploads. */
export function uploadPrefix(bucket: { prefix?: string } | undefined, cluster: string): string {
    return bucket?.prefix ?? `${cluster}/`;
}
