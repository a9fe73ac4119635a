import { createHash } from "node:crypto";
import { writeYaml } from "../../config/files/writeYaml";
import type { EncryptionConfig } from "../../config/schema/encryption";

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

/**
 * Renders an EncryptionConfiguration with the provider secretbox.
 * @param keys 32 bytes each, in base64, by generation
 * Source: https://kubernetes.io/docs/reference/config-api/apiserver-config.v1/#apiserver-config-k8s-io-v1-EncryptionConfiguration
 */
export function encryptionConfiguration(settings: EncryptionConfig, keys: Map<number, string>): string {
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
    const providers = order[0] === plainText ? [{ identity: {} }, secretbox] : [secretbox, { identity: {} }];
    return writeYaml({
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "EncryptionConfiguration",
        resources: [{ resources: settings.resources, providers }],
    });
}

/** Every value in etcd begins with the name of its key. The digest tells apart keys of the same generation. */
function nameOf(generation: number, secret: string): string {
    return `key${generation}-${createHash("sha256").update(secret).digest("hex").slice(0, 8)}`;
}
