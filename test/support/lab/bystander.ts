import { strict as assert } from "node:assert";
import { showsLogs } from "../configs/servingCertificates";
import type { LabCluster } from "./labCluster";
import { testImage } from "./testImage";

/** User's program with its own token. Nothing restarts it. */
const bystander = `
apiVersion: v1
kind: Pod
metadata: { name: bystander }
spec:
  containers:
    - name: waits
      image: ${testImage}
      imagePullPolicy: Never
      command: [sh, -c, "trap 'exit 0' TERM; while true; do sleep 1; done"]
`;

/** Starts the pod, and returns its token. */
export function startBystander(cluster: LabCluster): string {
    cluster.apply(bystander);
    cluster.kubectl("wait", "--for=condition=Ready", "pod/bystander", "--timeout=120s");
    return token(cluster);
}

export function token(cluster: LabCluster): string {
    return cluster.kubectl("exec", "bystander", "--", "cat", "/var/run/secrets/kubernetes.io/serviceaccount/token");
}

/** Checks that every master accepts the CA and the token in the pod's files, and that all kubelets are trusted. */
export async function assertTrust(cluster: LabCluster, masters: string[], workers: string[]): Promise<void> {
    const folder = "/var/run/secrets/kubernetes.io/serviceaccount";
    const ca = cluster.kubectl("exec", "bystander", "--", "cat", `${folder}/ca.crt`);
    for (const master of masters) {
        const { stdout } = await cluster.lab.ssh(
            "w1",
            `cat >/run/pod-ca.crt; curl --silent --show-error --cacert /run/pod-ca.crt --output /dev/null --write-out '%{http_code}' ` +
                `--header 'Authorization: Bearer ${token(cluster)}' https://${cluster.lab.host(master).address}:6443/api`,
            { stdin: `${ca}\n` },
        );
        assert.equal(stdout, "200", master);
    }
    for (const node of [...masters, ...workers]) {
        showsLogs(cluster, node);
    }
}
