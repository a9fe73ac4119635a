import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KubernetesObject } from "../../config/files/readManifest";

const object = (apiVersion: string, kind: string, name: string, rest: object): KubernetesObject => ({
    apiVersion,
    kind,
    metadata: { name },
    ...rest,
});

/** Its pods have a node, so they end only when a kubelet says so. */
const template = (app: string, restartPolicy = "Always"): object => ({
    metadata: { labels: { app } },
    spec: { nodeName: "w1", restartPolicy, containers: [{ name: "it", image: "pause", command: [app] }] },
});

const workload = (kind: string, app: string, spec: object = {}): KubernetesObject =>
    object("apps/v1", kind, kind.toLowerCase(), {
        spec: { selector: { matchLabels: { app } }, template: template(app), ...spec },
    });

export const job = (name: string, release: number, spec: object = {}): KubernetesObject =>
    object("batch/v1", "Job", name, { spec: { template: template(`${name}-${release}`, "Never"), ...spec } });

/** Releases 1 and 2 of each object differ in a field that cannot change. */
export function immutableObjects(release: number): KubernetesObject[] {
    const isFirst = release === 1;
    return [
        job("running", release),
        job("indexed", 1, { completions: 1, completionMode: isFirst ? "NonIndexed" : "Indexed" }),
        workload("Deployment", `deployment-${release}`),
        workload("DaemonSet", `daemonset-${release}`),
        workload("StatefulSet", "statefulset", { serviceName: `service-${release}` }),
        object("v1", "Pod", "pod", { ...template(`pod-${release}`), metadata: { name: "pod" } }),
        object("v1", "Service", "service", { spec: { clusterIP: `10.96.0.${20 + release}`, ports: [{ port: 80 }] } }),
        object("v1", "ConfigMap", "fixed", { immutable: true, data: { release: `${release}` } }),
        object("rbac.authorization.k8s.io/v1", "RoleBinding", "binding", {
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: `role-${release}` },
        }),
        object("storage.k8s.io/v1", "StorageClass", "class", {
            provisioner: "example.com/disks",
            reclaimPolicy: isFirst ? "Delete" : "Retain",
        }),
        object("storage.k8s.io/v1", "CSIDriver", "disks.example.com", { spec: { attachRequired: isFirst } }),
        object("scheduling.k8s.io/v1", "PriorityClass", "priority", { value: release }),
        object("networking.k8s.io/v1", "IngressClass", "ingress", { spec: { controller: `example.com/${release}` } }),
        object("node.k8s.io/v1", "RuntimeClass", "runtime", { handler: `handler-${release}` }),
        object("discovery.k8s.io/v1", "EndpointSlice", "slice", {
            addressType: isFirst ? "IPv4" : "IPv6",
        }),
    ];
}

/** The same, for objects that hold data. The API server adds defaults to them, and writes the size as 1Gi. */
export function dataObjects(release: number): KubernetesObject[] {
    const claim = {
        accessModes: ["ReadWriteOnce"],
        storageClassName: `class-${release}`,
        resources: { requests: { storage: "1024Mi" } },
    };
    return [
        object("v1", "PersistentVolumeClaim", "claim", { spec: claim }),
        object("v1", "PersistentVolume", "volume", {
            spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: `/${release}` } },
        }),
        {
            ...workload("StatefulSet", "database", {
                persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
                volumeClaimTemplates: [{ metadata: { name: "data", creationTimestamp: null }, spec: claim }],
            }),
            metadata: { name: "database" },
        },
    ];
}

/** Writes a chart with a claim, and with a Namespace that `helm template` always has, but that no upgrade has. */
export function writeChartWithData(folder: string): void {
    mkdirSync(join(folder, "templates"), { recursive: true });
    writeFileSync(join(folder, "Chart.yaml"), "{ apiVersion: v2, name: shop, version: 1.0.0 }");
    const template = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: "{{ .Values.claim }}" }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Secret
metadata: { name: shop }
stringData: { password: "{{ .Values.password }}" }
{{- if not (lookup "v1" "Namespace" "" "looked-up") }}
---
apiVersion: v1
kind: Namespace
metadata: { name: looked-up }
{{- end }}
`;
    writeFileSync(join(folder, "templates/all.yaml"), template);
}
