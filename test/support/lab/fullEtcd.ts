import { strict as assert } from "node:assert";
import type { LabCluster } from "./labCluster";

/**
 * Writes to etcd, beside the API server's keys, until the database on this host has that share of its quota.
 * @param what "history" overwrites one key, so a compaction frees the space. "data" stays
 * @param percent default: until etcd raises NOSPACE
 */
export async function fillEtcd(
    { lab }: LabCluster,
    host: string,
    what: "history" | "data",
    percent?: number,
): Promise<void> {
    const stdin = `
        set -eu
        cd /etc/kubernetes/pki/etcd
        ask() { curl --silent --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key "https://127.0.0.1:2379/$@"; }
        share() {
          ask metrics | awk '/^etcd_mvcc_db_total_size_in_bytes/ { size = $2 } /^etcd_server_quota_backend_bytes/ { print int(100 * size / $2) }'
        }
        value=$(head --bytes 500000 /dev/zero | base64 --wrap 0)
        for number in $(seq 2000); do
          key=$(printf /filling/${what === "data" ? "$number" : ""} | base64)
          answer=$(printf '{"key": "%s", "value": "%s"}' "$key" "$value" | ask v3/kv/put --data @-)
          ${percent ? `[ "$(share)" -lt ${percent} ]` : "[[ $answer != *'database space exceeded'* ]]"} || exit 0
        done
        echo "etcd does not fill up: $answer" >&2
        exit 1`;
    await lab.ssh(host, "bash -s", { stdin });
}

/** Runs `npm run defragment`, which must succeed. Returns its output. */
export function defragmentOrThrow({ stack }: LabCluster): string {
    const { status, stdout, stderr } = stack.command("defragment", "--keep-history", "5");
    assert.equal(status, 0, stdout + stderr);
    return stderr + stdout;
}
