import { type FormatName, isAtLeast, type Runner } from "./formats";

/** No version combines them: own CAs need etcd on the masters, and an adopted cluster keeps its CAs, etcd and network. */
export const shapes = ["own-cas", "external-etcd", "adopted"] as const;

export type Shape = (typeof shapes)[number];

export interface Variant {
    format: FormatName;
    shape: Shape;
    runner: Runner;
}

/** The first format whose commit has a setting. The states of earlier formats lack it. */
const firstWith = {
    anonymousRequests: "0.2.0",
    proxy: "0.2.0",
    version137: "05c9130",
    /** Before, a cluster has one load balancer. */
    virtualIp: "05c9130",
    encryption: "05c9130",
    audit: "05c9130",
    snapshots: "05c9130",
    profile: "05c9130",
    /** Before, the only add-ons are the network and the labels of Nodes. */
    addons: "0.3.0",
    oidc: "0.3.0",
    runner: "0.3.0",
    firewall: "0.3.0",
    pools: "0.4.0",
    adoption: "0.4.0",
    registryCas: "0.5.0",
    forward: "0.6.0",
} satisfies Record<string, FormatName>;

/** The ports are part of the digests in a state. Each runner has its own, so that their tests can run at once. */
export const ports = {
    command: { ssh: 22023, endpoint: 22443 },
    plugin: { ssh: 22024, endpoint: 22444 },
} satisfies Record<Runner, object>;

export const endpointAddress = "127.0.0.10";

/** With own CAs, the API server of a later test must still accept the kubeconfig. */
const certificateValidityPeriod = `${50 * 365 * 24}h`;

/** The setting `cluster`, as a commit of that time reads it. */
export type Settings = Record<string, unknown>;

/** The settings of each `pulumi up` that makes the state. Files are those of projectFiles.ts. */
export function runsOf({ format, shape, runner }: Variant, hostKey: string): Settings[] {
    const has = (setting: keyof typeof firstWith): boolean => isAtLeast(format, firstWith[setting]);
    const host = (name: string, number: number, more = {}) => ({ name, host: `127.0.0.${number}`, hostKey, ...more });
    const { ssh, endpoint: port } = ports[runner];
    const loadBalancer = host("lb", 10, { port });
    const common = {
        kubernetesVersion: has("version137") ? "1.37.2" : "1.36.3",
        ssh: { port: ssh, privateKeyFile: "./login" },
        network: { cni: "none" },
        ...(has("runner") && { runner }),
    };

    if (shape === "own-cas") {
        // It has the add-ons, because only own CAs last long enough for a real API server in every later test.
        const external = {
            caFile: "./pki/kubernetes-ca.crt",
            frontProxyCaFile: "./pki/front-proxy-ca.crt",
            etcdCaFile: "./pki/etcd-ca.crt",
            sign: "bash ./sign",
        };
        const addons = [
            { name: "greeting", chart: "./chart", namespace: "greeting", values: { words: "recorded" } },
            { name: "kinds", manifest: "./kinds.yaml" },
            { name: "sample", manifest: "./sample.yaml" },
        ];
        return [
            {
                ...common,
                loadBalancer,
                masters: [host("m1", 11)],
                workers: [host("w1", 21, { labels: { "example.com/rack": "a" } })],
                pki: { external },
                kubeadm: { clusterConfiguration: { certificateValidityPeriod } },
                network: { cni: "flannel" },
                ...(has("addons") && { addons }),
            },
        ];
    }

    if (shape === "external-etcd") {
        const loadBalancers = [host("lb1", 8, { port }), host("lb2", 9, { port })];
        const s3 = { endpoint: "https://127.0.0.1:9", bucket: "snapshots", accessKeyId: "recorded" };
        const taints = [{ key: "example.com/batch", effect: "NoSchedule" }];
        return [
            {
                ...common,
                ...(has("virtualIp") ? { loadBalancers, virtualIp: { address: endpointAddress } } : { loadBalancer }),
                masters: [host("m1", 11), host("m2", 12)],
                workers: [host("w1", 21, has("pools") ? { pool: "batch" } : { taints })],
                etcd: {
                    topology: "external",
                    hosts: [host("e1", 16), host("e2", 17)],
                },
                kubeadm: {
                    patches: { "kubeletconfiguration.yaml": "maxPods: 200\n" },
                    files: { "notes.txt": "recorded\n" },
                },
                ...(has("anonymousRequests") && { anonymousRequests: "health" }),
                ...(has("proxy") && { proxy: { https: "http://127.0.0.1:9" } }),
                ...(has("encryption") && { encryption: {} }),
                ...(has("audit") && { audit: "metadata" }),
                ...(has("snapshots") && { snapshots: { s3 } }),
                ...(has("profile") && { profile: "cis" }),
                ...(has("oidc") && {
                    oidc: [{ issuer: "https://127.0.0.1:9", audiences: ["kubernetes"], adminGroups: ["admins"] }],
                }),
                ...(has("firewall") && { firewall: "open" }),
                ...(has("pools") && { pools: { batch: { taints, kubeletConfiguration: { maxPods: 50 } } } }),
                ...(has("registryCas") && {
                    containerd: { registryCas: { "registry.example.com": { file: "./pki/registry-ca.crt" } } },
                }),
                ...(has("forward") && { forward: [{ port: 443, nodePort: 30443, pool: "batch" }] }),
            },
        ];
    }

    const adopted = {
        ...common,
        loadBalancer,
        masters: [host("m1", 11, { adopt: true }), host("m2", 12)],
        workers: [host("w1", 21)],
    };
    // One runner goes on, so that both stages of an adoption have a state. The last runs add the defaults.
    const managed = { ...adopted, adoption: "managed" };
    return has("adoption") && runner === "plugin" ? [adopted, managed, managed, managed] : [adopted];
}

/** The stack's secrets that these settings need. */
export function secretsOf(settings: Settings): Record<string, string> {
    return settings.snapshots ? { s3SecretAccessKey: "made for this state" } : {};
}
