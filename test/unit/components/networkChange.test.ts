import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { withoutCluster } from "../../../cli/recover/withoutNodes";
import { flannel } from "../../../components/addons/flannel";
import { type KubernetesObject, nameOf } from "../../../components/addons/manifest";
import { checkNetworkChange } from "../../../components/addons/networkChange";
import { networkManifest } from "../../../components/addons/networkManifest";
import { checkPodRanges } from "../../../components/addons/podRanges";
import { checkForwardOnNodes, checkServiceProxy } from "../../../components/addons/serviceProxy";
import { findPrevious } from "../../../components/cluster/clusterPast";
import { previousCluster } from "../../../components/cluster/previousCluster";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { calicoLike } from "../../support/addonFiles";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { userFiles } from "../../support/userFiles";

type Network = ClusterConfig["network"];

const object = (kind: string, name: string, more = {}): KubernetesObject => ({
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace: "kube-system" },
    ...more,
});
const flannelWith = (podSubnet: string) => flannel({ podSubnet, pluginOnHosts: false });
const calicoWith = (...args: Parameters<typeof calicoLike>): KubernetesObject[] =>
    JSON.parse(calicoLike(...args)).items;
const ciliumWith = (data: object) => [object("DaemonSet", "cilium"), object("ConfigMap", "cilium-config", { data })];

const ofFlannel = flannelWith("10.244.0.0/16");
const ofOperator = [object("Deployment", "tigera-operator")];
const ofRouter = [object("DaemonSet", "kube-router")];
const flannelOver = (Backend: object): KubernetesObject[] => [
    object("DaemonSet", "kube-flannel-ds"),
    object("ConfigMap", "kube-flannel-cfg", { data: { "net-conf.json": JSON.stringify({ Backend }) } }),
];
const daemonSets = (...names: string[]) => names.map((name) => object("DaemonSet", name));
const ciliumValues = (cniValues: Record<string, unknown>): Network => ({ cni: "cilium", cniValues });
const addons = "urn:pulumi:s::p::kubeadm:index:KubeadmCluster$kubeadm:index:Addons";

/** The network in a state, under the names that all versions have given its resources. */
function inState(objects: KubernetesObject[] | "release") {
    const entries =
        objects === "release"
            ? [
                  [
                      `${addons}$kubernetes:helm.sh/v3:Release::c-addons-network`,
                      { outputs: { values: { ipam: { mode: "kubernetes" } } } },
                  ],
              ]
            : objects.map((outputs) => [
                  `${addons}$kubeadm:index:Manifest$kubernetes:apps/v1:${outputs.kind}::c-addons-network-${nameOf(outputs)}`,
                  { outputs },
              ]);
    const others = [
        `${addons}$kubernetes:core/v1:NodePatch::c-addons-network-labels`,
        `${addons}$kubernetes:helm.sh/v3:Release::c-addons-listed-network`,
        `${addons}$kubernetes:helm.sh/v3:Release::other-addons-network`,
    ];
    return previousCluster(Object.fromEntries([...entries, ...others.map((urn) => [urn, {}])]), "c").network;
}

describe("the network add-on", () => {
    const write = userFiles();
    const fileOf = (items: KubernetesObject[]) =>
        write(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "cni.yaml");
    const manifest = (items: KubernetesObject[]): Network => ({ cni: { manifest: fileOf(items) } });
    const calico = (): Network => ({ cni: "calico", cniSource: fileOf(calicoWith("vxlan")) });
    const planned = (network: Network) => {
        const plan = planCluster(smallCluster({ network }));
        return [plan, networkManifest(plan)?.objects ?? []] as const;
    };
    const change = (present: Parameters<typeof inState>[0], network: Network) =>
        checkNetworkChange(...planned(network), inState(present), true);

    const changes: [string, Parameters<typeof inState>[0], () => Network, NonNullable<Network>["removeCni"]][] = [
        ["flannel to none", ofFlannel, () => ({ cni: "none" }), "flannel"],
        ["flannel to Cilium", ofFlannel, () => ({ cni: "cilium" }), "flannel"],
        ["flannel to Calico's manifest", ofFlannel, () => manifest(calicoWith("bird")), "flannel"],
        ["flannel to an unknown manifest", ofFlannel, () => manifest(ofRouter), "flannel"],
        ["flannel with host-gw to the default", flannelOver({ Type: "host-gw" }), () => ({}), "flannel"],
        ["flannel to WireGuard", ofFlannel, () => manifest(flannelOver({ Type: "wireguard" })), "flannel"],
        [
            "Calico with VXLAN to BGP in cniEnv",
            calicoWith("vxlan"),
            () => ({ ...calico(), cniEnv: { CALICO_NETWORKING_BACKEND: "bird" } }),
            "calico",
        ],
        [
            "Calico with BGP in cniEnv to VXLAN",
            calicoWith("vxlan", { CALICO_NETWORKING_BACKEND: "bird" }),
            calico,
            "calico",
        ],
        ["an unknown manifest to the default", ofRouter, () => ({}), "manifest"],
        ["an unknown manifest to another", ofRouter, () => manifest([object("DaemonSet", "weave-net")]), "manifest"],
        ["Cilium to Calico", "release", calico, "cilium"],
        ["a half-done change to Calico", [...ofFlannel, ...calicoWith("vxlan")], calico, "flannel"],
        ["Calico with BGP to VXLAN", calicoWith("bird"), calico, "calico"],
        ["Calico's operator to its plain manifest", ofOperator, calico, "calico"],
        ["Calico with VXLAN to a manifest with BGP", calicoWith("vxlan"), () => manifest(calicoWith("bird")), "calico"],
        ["Calico's operator to a manifest without it", ofOperator, () => manifest(calicoWith("vxlan")), "calico"],
        ["Calico's plain manifest to its operator", calicoWith("vxlan"), () => manifest(ofOperator), "calico"],
        [
            "kube-router to Weave, beside Multus",
            daemonSets("kube-multus-ds", "kube-router"),
            () => manifest(daemonSets("kube-multus-ds", "weave-net")),
            "manifest",
        ],
        [
            "an unknown agent to Weave, beside Multus",
            daemonSets("kube-multus-ds", "own"),
            () => manifest(daemonSets("kube-multus-ds", "weave-net")),
            "manifest",
        ],
        ["an unknown agent to none", daemonSets("own"), () => ({ cni: "none" }), "manifest"],
        [
            "Cilium's release to another ipam.mode",
            "release",
            () => ciliumValues({ ipam: { mode: "cluster-pool" } }),
            "cilium",
        ],
        ["Cilium's release to native routing", "release", () => ciliumValues({ routingMode: "native" }), "cilium"],
        [
            "Cilium's manifest to native routing",
            ciliumWith({ "routing-mode": "tunnel" }),
            () => manifest(ciliumWith({ "routing-mode": "native" })),
            "cilium",
        ],
    ];
    for (const [name, present, wanted, removeCni] of changes) {
        it(`changes from ${name} only if that is confirmed`, () => {
            const refusal = new RegExp(`would lose their network.*network.removeCni: ${removeCni} `);
            assert.throws(() => change(present, wanted()), refusal);
            assert.throws(
                () => change(present, { ...wanted(), removeCni: removeCni === "cilium" ? "calico" : "cilium" }),
                refusal,
            );
            assert.match(
                change(present, { ...wanted(), removeCni }).join(),
                /until an add-on runs, and you have restarted their nodes/,
            );
        });
    }

    it("needs no confirmation for a new version, or between its manifest and its name", () => {
        assert.deepEqual(
            [
                change(ofFlannel, {}),
                change([object("DaemonSet", "kube-flannel-ds-amd64")], {}),
                change(ofFlannel, manifest(ofFlannel)),
                change(flannelOver({ Type: "vxlan", MTU: 1400 }), {}),
                change(calicoWith("vxlan"), calico()),
                change(calicoWith("vxlan"), { ...calico(), cniEnv: { CALICO_NETWORKING_BACKEND: "vxlan" } }),
                change(calicoWith("vxlan"), manifest(calicoWith("vxlan"))),
                change(ofOperator, manifest(ofOperator)),
                change(
                    [...ciliumWith({}), ...daemonSets("cilium-envoy")],
                    manifest(ciliumWith({ ipam: "kubernetes" })),
                ),
                change("release", ciliumValues({ routingMode: "tunnel", MTU: 1400 })),
                change(daemonSets("antrea-agent"), manifest(daemonSets("antrea-agent-v2"))),
                change(daemonSets("own"), manifest(daemonSets("own"))),
                change("release", { cni: "cilium" }),
                change(ofRouter, manifest([...ofRouter, object("DaemonSet", "multus")])),
                change([], { cni: "none" }),
            ].flat(),
            [],
        );
    });

    it("never moves between Cilium's manifest and its release", () => {
        for (const removeCni of [undefined, "cilium"] as const) {
            assert.throws(
                () => change(ciliumWith({ ipam: "kubernetes" }), { cni: "cilium", removeCni }),
                /keep the manifest/,
            );
            assert.throws(() => change("release", { ...manifest(ciliumWith({})), removeCni }), /keep cilium/);
        }
    });

    it("warns if it cannot tell whether the add-on changes", () => {
        const unsure = (present: KubernetesObject[], wanted: KubernetesObject[]) =>
            change(present, manifest(wanted)).join();
        assert.match(
            unsure(daemonSets("own", "helper"), daemonSets("other", "helper")),
            /removes daemonset-kube-system-own\. If/,
        );
        assert.match(unsure(daemonSets("own"), daemonSets("own-v2")), /removes daemonset-kube-system-own\. If/);
        assert.match(unsure([...ofFlannel, ...ofRouter], ofFlannel), /removes daemonset-kube-system-kube-router\. If/);
        assert.match(
            unsure([object("Deployment", "operator")], ofRouter),
            /removes deployment-kube-system-operator\. If/,
        );
        assert.match(
            change("release", ciliumValues({ routingMode: pulumi.output("native") })).join(),
            /may change Cilium's routing mode/,
        );
    });

    it("belongs to no new cluster after all hosts were lost, but after a refused first run", () => {
        const type = "kubeadm:index:KubeadmCluster";
        const urn = `urn:pulumi:s::p::${type}::c`;
        const below = (own: string, name: string) => ({
            urn: `urn:pulumi:s::p::${type}$${own}::${name}`,
            type: own,
            parent: urn,
        });
        const id = { ...below("random:index/randomUuid:RandomUuid", "c-id"), outputs: { result: "the-id" } };
        const found = below("kubeadm-ha:index:HostStep", "c-first-master-found");
        const had = (resources: { urn: string }[], name = "c", aliases = []) => {
            const state = Object.fromEntries(resources.map((one) => [one.urn, one as object]));
            return findPrevious(state, name, planCluster(smallCluster()), aliases).hasRun;
        };
        const resources = [{ urn, type, outputs: { endpoint: "192.0.2.10:6443" } }, id, found];
        const recovered = JSON.parse(withoutCluster(JSON.stringify({ deployment: { resources } }), "c")).deployment
            .resources;
        assert.equal(recovered.length, 2);
        assert.deepEqual(
            [had(recovered), had(recovered, "renamed", [urn]), had([{ urn }, id, found])],
            [true, true, true],
        );
        assert.deepEqual([had([]), had([{ urn }, id]), had(recovered, "other")], [false, false, false]);
    });

    it("warns if it is added to a running cluster, or if a confirmation is left over", () => {
        assert.match(change([], {}).join(), /adds a pod network to a running cluster/);
        assert.deepEqual(checkNetworkChange(...planned({}), [], false), []);
        assert.match(change(ofFlannel, { removeCni: "calico" }).join(), /removeCni has no effect/);
    });

    describe("without kube-proxy", () => {
        const kubeadm = { clusterConfiguration: { proxy: { disabled: true } } };
        const checked = (network: Network, isNew: boolean, more: Partial<ClusterConfig> = { kubeadm }): string => {
            const plan = planCluster(smallCluster({ network, ...more }));
            const objects = networkManifest(plan)?.objects ?? [];
            return [...checkServiceProxy(plan, objects, isNew), ...checkForwardOnNodes(plan)].join();
        };
        const ofDefault = /flannel reaches the API server through its Service/;

        it("is refused for a new cluster if it needs one", () => {
            assert.throws(() => checked({}, true), ofDefault);
            assert.throws(() => checked(ciliumValues({ kubeProxyReplacement: false }), true), /Services do not work/);
        });

        it("gets a warning if the cluster exists, or may have another proxy", async () => {
            assert.match(checked({}, false), ofDefault);
            assert.match(checked(manifest(ofFlannel), true), ofDefault);
            const addons = [{ name: "proxy", manifest: fileOf(ofRouter) }];
            const { warn } = console;
            const said: string[] = [];
            console.warn = (words: string) => said.push(words);
            await register(["c", smallCluster({ kubeadm, addons })]).finally(() => Object.assign(console, { warn }));
            assert.match(said.join(), ofDefault);
        });

        it("gets a warning if Cilium hides single nodes from load balancers on them", () => {
            const forward = [{ port: 80, nodePort: 30080 }];
            const onMasters = { loadBalancer: undefined, virtualIp: { address: "10.0.0.100" }, endpoint: undefined };
            const words = /cluster\.forward: .* m1 .* any pod of the Service/;
            assert.match(checked({ cni: "cilium" }, true, { kubeadm, forward, ...onMasters }), words);
            assert.match(checked(ciliumValues({ kubeProxyReplacement: true }), true, { forward, ...onMasters }), words);
            assert.equal(checked({ cni: "cilium" }, true, { forward, ...onMasters }), "");
            assert.equal(checked({ cni: "cilium" }, true, { kubeadm, forward }), "");
            assert.equal(checked({ cni: "cilium" }, true, { kubeadm, ...onMasters }), "");
        });

        it("passes if it may replace it", () => {
            const networks: Network[] = [{ cni: "cilium" }, { cni: "none" }, manifest(ofRouter)];
            assert.deepEqual(
                [...networks.map((network) => checked(network, true)), checked({}, true, {})],
                ["", "", "", ""],
            );
        });
    });

    const withRange: Record<string, (range: string) => Network> = {
        "flannel's manifest": (range) => manifest(flannelWith(range)),
        "Calico's manifest": (range) => manifest(calicoWith("bird", { CALICO_IPV4POOL_CIDR: range })),
        "Calico's values": (range) => ({ ...calico(), cniEnv: { CALICO_IPV4POOL_CIDR: range } }),
        "Calico's Installation": (cidr) =>
            manifest([object("Installation", "default", { spec: { calicoNetwork: { ipPools: [{ cidr }] } } })]),
        "Calico's IPPool": (cidr) => manifest([object("IPPool", "default", { spec: { cidr } })]),
        "Cilium's manifest": (range) => manifest(ciliumWith({ ipam: "cluster-pool", "cluster-pool-ipv4-cidr": range })),
        "Cilium's values": (range) => ({
            cni: "cilium",
            cniValues: { ipam: { mode: "cluster-pool", operator: { clusterPoolIPv4PodCIDRList: [range] } } },
        }),
    };
    for (const [name, network] of Object.entries(withRange)) {
        it(`has its pod range checked in ${name}`, () => {
            const checked = (range: string, isNew: boolean) => checkPodRanges(...planned(network(range)), isNew).join();
            assert.equal(checked("10.244.0.0/16", true), "");
            assert.match(checked("172.16.0.0/16", true), /from 172.16.0.0\/16, but cluster.network.podSubnet is/);
            assert.throws(() => checked("192.0.0.0/16", true), /contains the host 192.0.2.11/);
            assert.match(checked("192.0.0.0/16", false), /contains the host 192.0.2.11/);
        });
    }
});
