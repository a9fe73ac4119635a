import { parse } from "yaml";
import type { Tree } from "../../config/files/tree";
import { writeYaml } from "../../config/files/writeYaml";

/** One key of an EncryptionConfiguration. */
export interface EncryptionKey {
    /** For example secretbox. */
    provider: string;
    name: string;
    /** In base64. */
    secret: string;
}

/** The keys of these providers. Plain text and KMS have none. */
export function keysOfProviders(providers: Tree[] = []): EncryptionKey[] {
    return providers.flatMap((one) => {
        const [[provider, settings]] = Object.entries(one) as [string, { keys?: EncryptionKey[] } | null][];
        return (settings?.keys ?? []).map(({ name, secret }) => ({ provider, name, secret }));
    });
}

/** The keys in a file that this program has written. */
export function keysInFile(encryptionConfiguration: string): EncryptionKey[] {
    // A message with the lines around a mistake would show a key.
    return keysOfProviders(parse(encryptionConfiguration, { prettyErrors: false }).resources[0].providers);
}

export function withoutRepeats(keys: EncryptionKey[]): EncryptionKey[] {
    return [...new Map(keys.map((key) => [`${key.provider} ${key.name} ${key.secret}`, key])).values()];
}

/**
 * Renders an EncryptionConfiguration that reads all resources with these keys, and encrypts nothing. It has the layout of
 * `encryptionConfiguration`, because hosts/lib/control-plane/retired-keys.sh joins the two.
 */
export function keyRing(keys: EncryptionKey[]): string {
    const providers = keys.map(({ provider, name, secret }) => ({ [provider]: { keys: [{ name, secret }] } }));
    return writeYaml({
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "EncryptionConfiguration",
        resources: [{ resources: ["*.*"], providers: [{ identity: {} }, ...providers] }],
    });
}
