import { spawn } from "node:child_process";
import { once } from "node:events";
import { kubectlPath } from "../../../toolchain/locate";
import { deployment } from "./deployment";
import type { LabCluster } from "./labCluster";

const command = ["sh", "-c", "trap 'exit 0' TERM; while true; do sleep 1; done"];
const servers = deployment("guarded", {
    replicas: 4,
    container: { name: "server", imagePullPolicy: "Never", command },
});

/** Four replicas of a server, of which at least three must be available. */
const guarded = `${servers}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: guarded }
spec: { minAvailable: 3, selector: { matchLabels: { app: guarded } } }
`;

/** Runs the replicas, and waits until all are available. */
export function runGuarded(cluster: LabCluster): void {
    cluster.apply(guarded);
    cluster.kubectl("rollout", "status", "deployment/guarded", "--timeout=180s");
}

/** Numbers of available replicas during the change, one for each update. */
export async function watchingAvailable(
    cluster: LabCluster,
    change: () => Promise<unknown>,
    name = "guarded",
): Promise<number[]> {
    let seen = "";
    const args = ["get", "deployment", name, "--watch", "--output=jsonpath=0{.status.availableReplicas} "];
    // A watch ends when its API server ends.
    const again = ["-c", 'while true; do "$@"; sleep 0.2; done', "watch", kubectlPath()];
    const child = spawn("sh", [...again, "--kubeconfig", cluster.kubeconfigFile(), ...args], { detached: true });
    child.stdout.setEncoding("utf8").on("data", (words) => {
        seen += words;
    });
    try {
        await change();
    } finally {
        process.kill(-(child.pid as number));
        await once(child, "close");
    }
    return seen.trim().split(" ").map(Number);
}
