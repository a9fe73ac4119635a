/**
 * States before format 4 lack the secret of the snapshots' bucket, so it comes from the stack's settings. A user's own program has it
 * under the name of its project.
 */
export function addMissingS3Secret(
    clusters: { bucket?: { secretAccessKey?: string } }[],
    settings: Record<string, string>,
): void {
    const [, secret] = Object.entries(settings).find(([key]) => key.endsWith(":s3SecretAccessKey")) ?? [];
    for (const { bucket } of clusters) {
        if (bucket) {
            bucket.secretAccessKey ??= secret;
        }
    }
}
