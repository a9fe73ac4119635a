import { readFileSync } from "node:fs";
import { join } from "node:path";
import { secretForms } from "../pki/secretForms";
import type { LabCluster } from "./labCluster";

/**
 * Every secret of a cluster by name, in each form in which it could leak.
 * @param stepFiles from a ProcessWatch: the keys that only steps get are not in the state
 */
export function secretsOf(cluster: LabCluster, stepFiles: string): Map<string, string[]> {
    const state = cluster.stack.pulumi(["stack", "export", "--show-secrets"]).output;
    const { resources } = JSON.parse(state).deployment as { resources: { type: string }[] };
    const ssh = readFileSync(join(cluster.lab.folder, "id_ed25519"), "utf8");
    const randomBytes = resources.filter(({ type }) => type === "random:index/randomBytes:RandomBytes");
    const encryptionKeys = textsIn(randomBytes).filter((text) => /^\S{43}=$/.test(text));
    const keys = [...keysIn(textsIn(resources).join("\n")), ...keysIn(stepFiles), ...encryptionKeys];
    const all = new Set([...keys, ssh.trim(), cluster.stack.passphrase]);
    return new Map([...all].map((secret, index) => [`${index}: ${secret.split("\n")[0]}`, secretForms(secret)]));
}

/** Names of the secrets in a text. */
export function secretsIn(text: string, secrets: Map<string, string[]>): string[] {
    return [...secrets].filter(([, forms]) => forms.some((form) => text.includes(form))).map(([name]) => name);
}

/** Every private key in a text, in each of its encodings, including those in kubeconfigs. */
function keysIn(text: string): string[] {
    const inKubeconfigs = [...text.matchAll(/"client-key-data": "([^"]+)"/g)].map(([, key]) =>
        Buffer.from(key, "base64").toString(),
    );
    return (
        [text, ...inKubeconfigs]
            .join("\n")
            .match(/-----BEGIN [A-Z ]*PRIVATE KEY-----\n[^-]+\n-----END [A-Z ]*PRIVATE KEY-----/g) ?? []
    );
}

/** Every string in a tree. Secrets are stored as JSON, so they are parsed. */
function textsIn(value: unknown): string[] {
    if (typeof value === "string") {
        return [value];
    }
    return Object.entries(value ?? {}).flatMap(([key, below]) =>
        textsIn(key === "plaintext" ? JSON.parse(below) : below),
    );
}
