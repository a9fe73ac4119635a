import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const files = {
    "chart/Chart.yaml": "{ apiVersion: v2, name: greeting, version: 1.0.0 }",
    "chart/values.yaml": "{ words: hello, passwords: [none] }",
    "chart/templates/greeting.yaml": `apiVersion: v1
kind: Secret
metadata:
  name: greeting
stringData:
  words: {{ .Values.words | quote }}
  password: {{ first .Values.passwords | quote }}
`,
    "kinds.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: samples.example.com }
spec:
  group: example.com
  scope: Cluster
  names: { kind: Sample, plural: samples }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`,
    "sample.yaml": "{ apiVersion: example.com/v1, kind: Sample, metadata: { name: first } }",
};

/** Writes a chart, a manifest with a CRD, and a manifest that needs the CRD. Returns their entries for `addons`. */
export function addonFiles(folder: string) {
    for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, name)), { recursive: true });
        writeFileSync(join(folder, name), text);
    }
    return {
        greeting: { name: "greeting", chart: join(folder, "chart"), namespace: "greeting" },
        kinds: { name: "kinds", manifest: join(folder, "kinds.yaml") },
        sample: { name: "sample", manifest: join(folder, "sample.yaml") },
    };
}

/** The parts of Calico's manifests/calico.yaml that this program reads, with these environment variables. */
export function calicoLike(backend: string, variables: Record<string, string> = {}): string {
    const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
    const metadata = (name: string) => ({ name, namespace: "kube-system" });
    const spec = { template: { spec: { containers: [{ name: "calico-node", env }] } } };
    const items = [
        { apiVersion: "v1", kind: "ConfigMap", metadata: metadata("calico-config"), data: { calico_backend: backend } },
        { apiVersion: "apps/v1", kind: "DaemonSet", metadata: metadata("calico-node"), spec },
    ];
    return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}
