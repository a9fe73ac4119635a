import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { initOf } from "../../../lab/power";
import { printedMeanwhile } from "../clients/printedMeanwhile";
import { cgroup2Root } from "./cgroupRoot";
import { deployment } from "./deployment";
import type { LabCluster } from "./labCluster";
import { store } from "./store";

const service = "10.96.0.80";
const volume = "/srv/store";

const spread = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "DoNotSchedule",
    nodeTaintsPolicy: "Honor",
    labelSelector: { matchLabels: { app: "web" } },
};

const web = deployment("web", {
    replicas: 2,
    container: {
        name: "server",
        imagePullPolicy: "Never",
        command: ["sh", "-c", "mkdir -p /www && echo web >/www/index.html && exec busybox httpd -f -p 8080 -h /www"],
        readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 3, timeoutSeconds: 3 },
    },
    pod: {
        topologySpreadConstraints: [spread],
        tolerations: [{ key: "example.com/gpu", operator: "Exists" }],
        // As process 1, httpd ignores SIGTERM. So it serves until every kube-proxy has dropped it.
        terminationGracePeriodSeconds: 10,
    },
});

const manifest = `${web}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { clusterIP: ${service}, selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: store }
spec:
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  local: { path: ${volume} }
  nodeAffinity:
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [w1] }] }] }
---
${store}`;

/** Two replicas with a disruption budget behind a Service, and a StatefulSet with a local volume on w1. */
export class Application {
    private readonly stored = randomUUID();

    constructor(private readonly cluster: LabCluster) {}

    async deploy(): Promise<void> {
        await this.cluster.lab.ssh("w1", `mkdir -p ${volume}`);
        this.cluster.apply(manifest);
        this.waitUntilReady();
        this.cluster.kubectl("exec", "store-0", "--", "sh", "-c", `echo ${this.stored} >/data/word`);
        const nodes = this.cluster.kubectl("get", "pods", "-l=app=web", "-o=jsonpath={.items[*].spec.nodeName}");
        assert.deepEqual(nodes.split(" ").sort(), ["w1", "w2"]);
    }

    /** Changes the cluster while a client on this node uses the Service. No request may fail. */
    async serves(change: () => unknown, host = "w1"): Promise<void> {
        assert.deepEqual((await this.isAsked(change, host)).failures, []);
    }

    /** Like `serves`, but returns the counts. */
    async isAsked(change: () => unknown, host = "w1"): Promise<{ answered: number; failures: string[] }> {
        const { name: lab, folder } = this.cluster.lab;
        const init = initOf({ lab, folder, host });
        // Without kube-proxy, Cilium translates the addresses of Services for the processes in its host's cgroup.
        const [, cgroup] = /^0::(.*)/m.exec(readFileSync(`/proc/${init}/cgroup`, "utf8")) ?? [];
        const root = cgroup2Root();
        const onHost = `echo 0 >${root}${cgroup}/cgroup.procs; exec nsenter --net=/proc/${init}/ns/net "$@"`;
        const client = [process.execPath, join(__dirname, "../clients/applicationClient.mjs"), `http://${service}`];
        const child = spawn("sh", ["-c", onHost, "sh", ...client], { stdio: ["pipe", "pipe", "inherit"] });
        await once(child.stdout, "data");
        const { answered, failures } = JSON.parse(await printedMeanwhile(child, change));
        console.log(`      (the application answered ${answered} requests, and ${failures.length} failed)`);
        return { answered, failures };
    }

    /** Checks that all pods become ready, and that the volume has its data. */
    isIntact(): void {
        this.waitUntilReady();
        assert.equal(this.cluster.kubectl("exec", "store-0", "--", "cat", "/data/word"), this.stored);
    }

    /** Changes if a pod is restarted or replaced. */
    containers(): string {
        const ids = "-o=jsonpath={.items[*].status.containerStatuses[0].containerID}";
        return this.cluster.kubectl("get", "pods", "-l=app in (web,store)", ids);
    }

    private waitUntilReady(): void {
        this.cluster.kubectl("rollout", "status", "deployment/web", "statefulset/store", "--timeout=180s");
    }
}
