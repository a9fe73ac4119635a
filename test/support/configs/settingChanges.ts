import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { calicoLike } from "../addonFiles";
import { testCa } from "../pki/testCa";
import { externalCa, hostKey, pairCluster, smallCluster } from "./examples";

/** Change of one setting. */
export interface SettingChange {
    before: ClusterConfig;
    after: ClusterConfig;
}

/** Values by the path of their setting. "[]" stands for the last entry of a list. */
export type Values = Record<string, unknown>;

/** Returns a copy of a configuration with these values. */
export function withValues(config: ClusterConfig, values: Values): ClusterConfig {
    const copy = structuredClone(config);
    for (const [path, value] of Object.entries(values)) {
        const parts = path.split(".");
        let parent = copy as Values;
        for (const part of parts.slice(0, -1)) {
            const name = part.replace("[]", "");
            parent[name] ??= {};
            parent = (name === part ? parent[name] : (parent[name] as Values[]).at(-1)) as Values;
        }
        parent[parts[parts.length - 1]] = structuredClone(value);
    }
    return copy;
}

const host = (name: string, number: number) => ({ name, host: `192.0.2.${number}`, hostKey });
const otherKey = hostKey.replace("EXAMPLEEXAMPLE", "EXAMPLEANOTHER");
const extraArgs = [{ name: "v", value: "4" }];
const timeouts = { kubeletHealthCheck: "9m0s" };
const patches = { "kubeletconfiguration.yaml": "maxPods: 50" };
const pools = { gpu: { kubeletConfiguration: { maxPods: 50 } } };
const mirror = { url: "https://example.com/deb", suite: "stable", keyUrl: "https://example.com/key" };
const bundle = { source: "bundle", url: "file:///bundle" };

/** Each cluster has only the hosts that its changes need, because each resource takes time. */
const single: ClusterConfig = {
    kubernetesVersion: "1.37.1",
    endpoint: "api.example.com:6443",
    masters: [host("m1", 11)],
    network: { cni: "none" },
};
const withWorker = { workers: [host("w1", 21)] };

export const externalEtcd = { topology: "external", hosts: [host("e1", 31)], version: "3.6.11-0" };
export const existingEtcd = {
    topology: "existing",
    endpoints: ["https://192.0.2.31:2379"],
    caFile: externalCa.etcdCaFile,
    certificateFile: externalCa.caFile,
};

/**
 * Returns a change of each setting, by its path.
 * @param folder where to write the files that the settings name
 */
export function settingChanges(folder: string): Map<string, SettingChange> {
    const file = (name: string, text: string) => {
        writeFileSync(join(folder, name), text);
        return join(folder, name);
    };
    const ca = file("ca.crt", testCa.certificate);
    const login = { user: "ops", port: 2222, privateKeyFile: file("key", testCa.privateKey) };
    const knownHosts = (name: string, key: string) => ({ "ssh.knownHosts": file(name, `192.0.2.11 ${key}\n`) });
    const manifest = file("cni.yaml", "{ apiVersion: v1, kind: Namespace, metadata: { name: cni } }");
    const chart = { name: "web", chart: "web", repository: "https://example.com/charts", version: "1.0.0" };
    const ofChart = { name: "other", chart: "other", repository: "https://example.org", version: "2.0.0" };
    const calico = file("calico.yaml", calicoLike("vxlan"));
    const otherManifest = file("other.yaml", "{ apiVersion: v1, kind: Namespace, metadata: { name: other } }");
    const adopted = withValues(single, { ...withWorker, "masters[].adopt": true });
    return new Map([
        ["adoption", { before: adopted, after: { ...adopted, adoption: "managed" } }],
        ...changes(
            { "network.cni": "cilium" },
            below("network", {
                cniValues: { MTU: 1400 },
                cniSource: "oci://example.com/cilium",
                removeCni: "flannel",
            }),
        ),
        ...changes({ "network.cni": "calico", "network.cniSource": calico }, { "network.cniEnv": { MTU: 1400 } }),
        ...changes(
            { oidc: [{ issuer: "https://login.example.com", audiences: ["kubernetes"] }] },
            {
                ...below("oidc[]", { issuer: "https://example.org", audiences: ["other"], caFile: ca, prefix: "a:" }),
                ...below("oidc[]", { usernameClaim: "email", groupsClaim: "roles", requiredClaims: { hd: "a" } }),
                ...below("oidc[]", { adminGroups: ["platform"], scopes: ["email"] }),
            },
        ),
        ...changes(
            { users: [{ name: "deploy", role: "edit" }] },
            below("users[]", { name: "on-call", role: "view", namespaces: ["shop"], until: "2035-06-30" }),
        ),
        ...changes({ addons: [chart] }, below("addons[]", { ...ofChart, namespace: "web", values: { replicas: 2 } })),
        ...changes({ addons: [chart] }, below("addons[]", { valuesFiles: [manifest], waitSeconds: 60 })),
        ...changes({ addons: [{ name: "web", manifest }] }, { "addons[].manifest": otherManifest }),
        ...changes({}, { ...below("ssh", login), "network.cni": { manifest } }),
        ...changes({ "masters[].hostKey": undefined, ...knownHosts("old", hostKey) }, knownHosts("new", otherKey)),
        ...changes(
            {},
            { "ssh.configFile": file("ssh_config", "User ops\nIdentityFile none\nUserKnownHostsFile none\n") },
        ),
        ...changes(
            { "ssh.bastion": { host: "192.0.2.2", hostKey } },
            below("ssh.bastion", { ...login, host: "192.0.2.3", hostKey: otherKey }),
        ),
        ...changes(
            { "pki.external": externalCa },
            below("pki.external", { caFile: ca, frontProxyCaFile: ca, etcdCaFile: ca, sign: "./other" }),
        ),
        ...changes(
            { etcd: existingEtcd },
            below("etcd", { endpoints: ["https://192.0.2.32:2379"], caFile: ca, certificateFile: ca }),
        ),
        ...changes(
            { "network.cni": "flannel" },
            below("clientAccess", { endpoint: "example.org:443", proxyUrl: "socks5://127.0.0.1:1080" }),
        ),
        ...changes({ "network.cni": "flannel" }, { "network.policies": false }),
        ...changes({}, { "ssh.hostKeys": "firstUse", allowLossOf: ["m1"], "kubeadm.bindPort": 6444 }),
        ...changes({ "packages.source": "apt" }, { "packages.extra": ["open-iscsi"] }),
        ...changes({ ...withWorker, pools: { gpu: {} }, "workers[].pool": "gpu" }, { pools }),
        ...changes({ ...withWorker, pools }, { "workers[].pool": "gpu" }),
        ...hostChanges(),
        ...clusterChanges(),
        ...packageChanges(),
        ...kubeadmChanges(),
    ]);
}

function hostChanges(): [string, SettingChange][] {
    const ofHost = { name: "other", host: "192.0.2.99", hostKey: otherKey, instance: "b", ssh: { user: "ops" } };
    const ofBalancer = { ...ofHost, port: 7443, connectTimeoutSeconds: 5, idleTimeoutHours: 5 };
    const ofMember = { ...ofHost, nodeIp: "192.0.2.98", reset: true };
    const ofNode = {
        ...ofMember,
        labels: { disk: "ssd" },
        taints: [{ key: "dedicated", effect: "NoSchedule" }],
        drained: true,
        providerId: "hcloud://4711",
        adopt: true,
        ...below("kubeadm", { nodeRegistration: { kubeletExtraArgs: extraArgs }, joinConfiguration: { timeouts } }),
        "kubeadm.patches": patches,
    };
    const { loadBalancers, virtualIp } = pairCluster();
    const shared = { endpoint: undefined, virtualIp };
    const ofAddress = { address: "192.0.2.101", interface: "eth1", port: 9443, routerId: 7, failover: "fast" };
    return [
        ...changes({ endpoint: undefined, loadBalancer: host("lb", 10) }, below("loadBalancer", ofBalancer)),
        ...changes(
            { ...shared, loadBalancers: [host("lb", 10)] },
            below("loadBalancers[]", { ...ofBalancer, nodeIp: "192.0.2.98" }),
        ),
        ...changes({ ...shared, loadBalancers }, { "loadBalancers[].lost": true }),
        ...changes(shared, below("virtualIp", ofAddress)),
        ...changes(
            { ...shared, ...withWorker, pools, forward: [{ port: 80, nodePort: 30080 }] },
            below("forward[]", { port: 81, nodePort: 30081, proxyProtocol: true, pool: "gpu" }),
        ),
        ...changes({}, below("masters[]", ofNode)),
        ...changes({ masters: smallCluster().masters }, { "masters[].lost": true, initMaster: "m2" }),
        ...changes(withWorker, below("workers[]", { ...ofNode, lost: true, paused: true })),
        ...changes({ etcd: externalEtcd }, below("etcd.hosts[]", ofMember)),
        ...changes(
            { etcd: externalEtcd, "etcd.hosts": [host("e1", 31), host("e2", 32)] },
            { "etcd.hosts[].lost": true, "etcd.initHost": "e2" },
        ),
    ];
}

function clusterChanges(): [string, SettingChange][] {
    const s3 = { endpoint: "https://s3.example.com", bucket: "one", accessKeyId: "one" };
    return [
        ["etcd.topology", { before: single, after: withValues(single, { etcd: externalEtcd }) }],
        ...changes(
            { etcd: externalEtcd },
            {
                ...below("etcd", { version: "3.6.12-0", extraArgs: [{ name: "log-level", value: "warn" }] }),
                ...below("etcd.certificates", { validityDays: 200, renewalDays: 190 }),
            },
        ),
        ...changes(
            {},
            {
                ...below("network", { podSubnet: "10.32.0.0/16", serviceSubnet: "10.97.0.0/16", dnsDomain: "k8s.lan" }),
                ...below("drain", { timeoutSeconds: 60, onTimeout: "delete" }),
                ...below("drain", { workloadTimeoutSeconds: 60, onWorkloadTimeout: "fail" }),
                ...below("upgrade", { before: "true", after: "true" }),
                ...below("upgrade", { rollBackFrom: "1.38.0", acceptLoss: ["configmaps/default/one"] }),
                ...below("certificates", { renewBeforeDays: 40, warnBeforeDays: 50_000 }),
                ...below("pki", { generation: 2, rotate: "trust", administrator: 2 }),
                ...below("snapshots", { intervalHours: 1, keep: 1 }),
                runner: "command",
                protect: false,
                retainDataDays: 0,
                swap: "disable",
                selinux: "permissive",
                firewall: "open",
                networkManager: "unmanaged",
                profile: "cis",
                anonymousRequests: "health",
                audit: "none",
                cloudProvider: "external",
            },
        ),
        ...changes(withWorker, {
            kubernetesVersion: "1.37.2",
            endpoint: "other.example.com:6443",
            "pki.revoked": ["w1"],
        }),
        ...changes({}, { "maintenance.generation": 1 }),
        ...changes(
            { maintenance: { generation: 1 } },
            below("maintenance", { packages: "none", reboot: "always", rebootTimeoutSeconds: 60 }),
        ),
        ...changes({ workers: [host("w1", 21), host("w2", 22)] }, { "upgrade.maxUnavailable": 2 }),
        ...changes(
            { encryption: {} },
            below("encryption", { resources: ["configmaps"], generation: 2, rotate: "read" }),
        ),
        ...changes(
            { snapshots: { s3 } },
            {
                ...below("snapshots.s3", { endpoint: "https://s3.example.org", bucket: "two", accessKeyId: "two" }),
                ...below("snapshots.s3", { region: "eu-central-1", prefix: "two/", keepDays: 2 }),
                "snapshots.recipients": ["age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"],
            },
        ),
    ];
}

function packageChanges(): [string, SettingChange][] {
    const other = "https://example.org";
    const repository = { url: `${other}/deb`, suite: "testing", components: ["extra"], keyUrl: `${other}/key` };
    const rpms = { url: "https://example.com/rpm", keyUrl: "https://example.com/key" };
    const present = { ...mirror, components: ["main"] };
    return [
        ["packages.source", { before: single, after: withValues(single, { packages: bundle }) }],
        ...changes(
            { packages: { source: "apt", kubernetes: present, containerd: { ...present } } },
            {
                ...below("packages.kubernetes", repository),
                ...below("packages.containerd", repository),
                ...below("packages", { containerdPackage: "containerd", containerdVersion: "2.1.4" }),
            },
        ),
        ...changes(
            { packages: { source: "apt", rpm: { kubernetes: rpms, containerd: { ...rpms } } } },
            {
                ...below("packages.rpm.kubernetes", { url: `${other}/rpm`, keyUrl: `${other}/key` }),
                ...below("packages.rpm.containerd", { url: `${other}/rpm`, keyUrl: `${other}/key` }),
            },
        ),
        ...changes({ packages: bundle }, below("packages", { url: "file:///other", sha256: "a".repeat(64) })),
        ...changes(
            { proxy: { http: "http://proxy.example.com" } },
            below("proxy", { http: other, https: other, noProxy: ["example.org"] }),
        ),
        ...changes(withWorker, { containerd: { debug: { level: "warn" } }, "containerd.upgrade": true }),
        ...changes(withWorker, { "containerd.registryCas": { "registry.example.com": testCa.certificate } }),
    ];
}

function kubeadmChanges(): [string, SettingChange][] {
    const ofCluster = {
        apiServer: { extraArgs },
        controllerManager: { extraArgs },
        scheduler: { extraArgs },
        etcd: { local: { imageTag: "3.6.12-0" } },
        ...below("dns", { imageRepository: "example.com", imageTag: "v1.13.0", disabled: true }),
        "proxy.disabled": true,
        imageRepository: "example.com",
        featureGates: { RootlessControlPlane: true },
        clusterName: "other",
        encryptionAlgorithm: "ECDSA-P256",
        certificateValidityPeriod: "9000h",
    };
    const others = {
        initConfiguration: { timeouts },
        joinConfiguration: { timeouts },
        nodeRegistration: { kubeletExtraArgs: extraArgs },
        kubeletConfiguration: { maxPods: 50 },
        kubeProxyConfiguration: { mode: "nftables" },
        patches,
        files: { "policy.yaml": "rules: []" },
        ignorePreflightErrors: ["NumCPU"],
    };
    return [
        ...changes(
            { "kubeadm.clusterConfiguration": { dns: { disabled: false }, proxy: { disabled: false } } },
            below("kubeadm.clusterConfiguration", ofCluster),
        ),
        ...changes(withWorker, below("kubeadm", others)),
    ];
}

/** Returns one change for each value, in a cluster that has the present values. */
function changes(present: Values, values: Values): [string, SettingChange][] {
    const before = withValues(single, present);
    return Object.entries(values).map(([path, value]) => [
        path,
        { before, after: withValues(before, { [path]: value }) },
    ]);
}

function below(parent: string, values: Values): Values {
    return Object.fromEntries(Object.entries(values).map(([name, value]) => [`${parent}.${name}`, value]));
}
