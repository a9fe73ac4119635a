import type { Backend } from "./backend";

export type StackAccess = Pick<Backend, "url" | "needsPassphrase" | "secretsProvider">;

const aws = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_REGION"];
const google = ["GOOGLE_CREDENTIALS"];

/**
 * The usual login to a bucket or a key service, by the scheme of its URL.
 * Source: pulumi/pulumi 3.279.0 (pkg/authhelpers, pkg/backend/diy, pkg/secrets/cloud), and its drivers of gocloud.dev.
 */
const credentials: Record<string, string[]> = {
    s3: aws,
    awskms: aws,
    gs: google,
    gcpkms: google,
    azblob: ["AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_KEY"],
    azurekeyvault: ["AZURE_TENANT_ID", "AZURE_CLIENT_ID", "AZURE_CLIENT_SECRET"],
    hashivault: ["VAULT_ADDR", "VAULT_TOKEN"],
};

/** Names of the environment variables with which Pulumi opens the stack in CI. */
export function variablesFor({ url, needsPassphrase, secretsProvider = "" }: StackAccess): string[] {
    return [
        ...(/^https:\/\/(app|api)\.pulumi\.com(\/|$)/.test(url) ? [] : ["PULUMI_BACKEND_URL"]),
        ...(/^https?:/.test(url) ? ["PULUMI_ACCESS_TOKEN"] : []),
        ...(needsPassphrase ? ["PULUMI_CONFIG_PASSPHRASE"] : []),
        ...new Set([url, secretsProvider].flatMap(credentialsOf)),
    ];
}

function credentialsOf(url: string): string[] {
    const hasRegion = /[?&]region=/.test(url);
    return (credentials[url.split(":")[0]] ?? []).filter((name) => !(hasRegion && name === "AWS_REGION"));
}

export function isSecret(variable: string): boolean {
    return !["PULUMI_BACKEND_URL", "AWS_REGION", "AZURE_STORAGE_ACCOUNT", "VAULT_ADDR"].includes(variable);
}
