import { strict as assert } from "node:assert";
import type { LabCluster } from "./labCluster";

/** Names of the keys with which the Secrets in etcd are encrypted. */
export async function keysInUse(cluster: LabCluster): Promise<string[]> {
    const values = await cluster.etcdctl("m1", "get /registry/secrets/ --prefix --write-out fields");
    const names = [...values.matchAll(/^"Value" : "(?:k8s:enc:secretbox:v1:(key\d+))?/gm)].map(
        ([, name]) => name ?? "none",
    );
    return [...new Set(names)];
}

/** Files on a host that contain a word. */
export async function filesWith(
    cluster: LabCluster,
    host: string,
    word: string,
    folder = "/var/lib/etcd /var/lib/kubeadm-ha /var/log",
): Promise<string> {
    return (
        await cluster.lab.ssh(host, `grep --recursive --files-with-matches --text ${word} ${folder} || true`)
    ).stdout.trim();
}

export function createSecret(cluster: LabCluster, name: string): void {
    cluster.kubectl("create", "secret", "generic", name, "--from-literal=word=unmistakable");
}

export function assertSecretIsReadable(cluster: LabCluster, name: string): void {
    assert.equal(atob(cluster.kubectl("get", "secret", name, "--output=jsonpath={.data.word}")), "unmistakable");
}
