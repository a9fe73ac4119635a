import { setTimeout as sleep } from "node:timers/promises";
import type { LabCluster } from "./labCluster";
import { testImage } from "./testImage";

/** A StatefulSet with one replica, whose claim is default/data-store-0. */
export const store = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: store }
spec:
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - { name: store, image: "${testImage}", imagePullPolicy: Never, command: [sleep, infinity], volumeMounts: [{ name: data, mountPath: /data }] }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
`;

/** Adds a volume as local-path-provisioner makes it by default: kubelet creates its folder if that is missing. */
export function addVolume(cluster: LabCluster, name: string, node: string): void {
    cluster.apply(`apiVersion: v1
kind: PersistentVolume
metadata: { name: ${name} }
spec:
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  hostPath: { path: /srv/volumes/${name}, type: DirectoryOrCreate }
  nodeAffinity:
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${node}] }] }] }
`);
}

export function storeRunsOn(cluster: LabCluster, volume: string): void {
    const wait = (what: string, condition: string) =>
        cluster.kubectl("wait", what, "--for=create", `--for=${condition}`, "--timeout=240s");
    wait(`pv/${volume}`, "jsonpath={.status.phase}=Bound");
    wait("pod/store-0", "condition=Ready");
}

export async function storeCannotMount(cluster: LabCluster): Promise<void> {
    const failed = "--field-selector=involvedObject.name=store-0,reason=Failed";
    for (const end = Date.now() + 120_000; Date.now() < end;) {
        const uid = cluster.kubectl("get", "pod/store-0", "--ignore-not-found", "--output=jsonpath={.metadata.uid}");
        if (uid && cluster.kubectl("get", "events", `${failed},involvedObject.uid=${uid}`, "--output=name")) {
            return;
        }
        await sleep(2000);
    }
    throw new Error(`No mount has failed:\n${cluster.kubectl("describe", "pod/store-0")}`);
}
