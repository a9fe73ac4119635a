import type { Tree } from "../../config/files/tree";
import { writeYaml } from "../../config/files/writeYaml";
import type { EncryptionConfig } from "../../config/schema/encryption";
import type { EncryptionKey } from "./keyRing";
import { shortDigest } from "./shortDigest";

/** Path on masters. kubeadm makes this folder available to the API server. */
export const encryptionFile = "/etc/kubernetes/pki/kubeadm-ha-encryption.yaml";

/** Arguments of the API server. It reads the file again within a minute after a change. */
export const encryptionArguments = [
    { name: "encryption-provider-config", value: encryptionFile },
    { name: "encryption-provider-config-automatic-reload", value: "true" },
];

/** Generation that stands for plain text. */
const plainText = 0;

/** Generations of keys in the order in which API servers try them. They write with the first one. */
export function keyOrder({ generation, rotate }: EncryptionConfig): number[] {
    const next = generation + 1;
    const order = {
        read: [generation, next, plainText],
        write: [next, generation, plainText],
        decrypt: [plainText, generation],
        none: [generation, plainText],
    }[rotate ?? "none"];
    return [...new Set(order)];
}

/** From the EncryptionConfiguration that an adopted cluster has brought. They take the place of plain text as generation 0. */
export interface BroughtKeys {
    /** Undefined if it has several groups of them. */
    resources?: string[];
    providers: Tree[];
    /** False after `rotate: decrypt`. From then on, they only read old snapshots. */
    areInUse: boolean;
}

/**
 * Renders an EncryptionConfiguration with the provider secretbox.
 * @param keys 32 bytes each, in base64, by generation
 * Source: https://kubernetes.io/docs/reference/config-api/apiserver-config.v1/#apiserver-config-k8s-io-v1-EncryptionConfiguration
 */
export function encryptionConfiguration(
    settings: EncryptionConfig,
    keys: Map<number, string>,
    brought?: BroughtKeys,
): string {
    const order = keyOrder(settings);
    const secretbox = {
        secretbox: {
            keys: order
                .filter((generation) => generation !== plainText)
                .map((generation) => {
                    const secret = keys.get(generation) as string;
                    return { name: nameOf(generation, secret), secret };
                }),
        },
    };
    const earliest = providersOfGenerationZero(
        settings.rotate === "decrypt" ? { ...brought, areInUse: false } : brought,
    );
    const providers = order[0] === plainText ? [...earliest, secretbox] : [secretbox, ...earliest];
    return writeYaml({
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "EncryptionConfiguration",
        resources: [{ resources: settings.resources, providers }],
    });
}

function providersOfGenerationZero({ providers = [], areInUse = false }: Partial<BroughtKeys> = {}): Tree[] {
    const withKeys = providers.flatMap((provider): Tree[] => {
        const [[kind, { keys }]] = Object.entries(provider) as [string, { keys?: Tree[] }][];
        // Hosts find the names only if each comes first in its entry.
        return keys ? [{ [kind]: { keys: keys.map(({ name, secret }) => ({ name, secret })) } }] : [];
    });
    return areInUse && !("identity" in providers[0])
        ? [...withKeys, { identity: {} }]
        : [{ identity: {} }, ...withKeys];
}

/** Returns the generation of a key by its name: "key2-0a1b2c3d". Any other name has 0. */
export function generationOf(name: string): number {
    return Number(/^key(\d+)-[0-9a-f]{8}$/.exec(name)?.[1] ?? 0);
}

export function generatedKey(generation: number, secret: string): EncryptionKey {
    return { provider: "secretbox", name: nameOf(generation, secret), secret };
}

/** Every value in etcd begins with the name of its key. The digest tells apart keys of the same generation. */
function nameOf(generation: number, secret: string): string {
    return `key${generation}-${shortDigest(secret, 8)}`;
}
