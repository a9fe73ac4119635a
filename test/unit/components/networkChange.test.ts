import { strict as assert } from "node:assert";
import { flannel } from "../../../components/addons/flannel";
import { type KubernetesObject, nameOf } from "../../../components/addons/manifest";
import { checkNetworkChange, leftToHelm } from "../../../components/addons/networkChange";
import { networkManifest } from "../../../components/addons/networkManifest";
import { checkPodRanges } from "../../../components/addons/podRanges";
import { networkInState } from "../../../components/cluster/stepsInState";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { calicoLike } from "../../support/addonFiles";
import { smallCluster } from "../../support/configs/examples";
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
const addons = "urn:pulumi:s::p::kubeadm:index:KubeadmCluster$kubeadm:index:Addons";

/** The network in a state, under the names that all versions have given its resources. */
function inState(objects: KubernetesObject[] | "release") {
    const entries =
        objects === "release"
            ? [[`${addons}$kubernetes:helm.sh/v3:Release::c-addons-network`, {}]]
            : objects.map((outputs) => [
                  `${addons}$kubeadm:index:Manifest$kubernetes:apps/v1:${outputs.kind}::c-addons-network-${nameOf(outputs)}`,
                  { outputs },
              ]);
    const others = [
        `${addons}$kubernetes:core/v1:NodePatch::c-addons-network-labels`,
        `${addons}$kubernetes:helm.sh/v3:Release::c-addons-listed-network`,
        `${addons}$kubernetes:helm.sh/v3:Release::other-addons-network`,
    ];
    return networkInState(Object.fromEntries([...entries, ...others.map((urn) => [urn, {}])]), "c", undefined);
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

    const changes: [string, Parameters<typeof inState>[0], () => Network, NonNullable<Network>["replaceCni"]][] = [
        ["flannel to none", ofFlannel, () => ({ cni: "none" }), "flannel"],
        ["flannel to Cilium", ofFlannel, () => ({ cni: "cilium" }), "flannel"],
        ["flannel to Calico's manifest", ofFlannel, () => manifest(calicoWith("bird")), "flannel"],
        ["flannel to an unknown manifest", ofFlannel, () => manifest(ofRouter), "flannel"],
        ["an unknown manifest to the default", ofRouter, () => ({}), "manifest"],
        ["an unknown manifest to another", ofRouter, () => manifest([object("DaemonSet", "weave-net")]), "manifest"],
        ["Cilium to Calico", "release", calico, "cilium"],
        ["a half-done change to Calico", [...ofFlannel, ...calicoWith("vxlan")], calico, "flannel"],
        ["Calico with BGP to VXLAN", calicoWith("bird"), calico, "calico"],
        ["Calico's operator to its plain manifest", ofOperator, calico, "calico"],
        [
            "Cilium's own pool to the nodes' networks",
            ciliumWith({ ipam: "cluster-pool" }),
            () => ({ cni: "cilium" }),
            "cilium",
        ],
    ];
    for (const [name, present, wanted, replaceCni] of changes) {
        it(`changes from ${name} only if that is confirmed`, () => {
            const refusal = new RegExp(`would lose their network.*network.replaceCni: ${replaceCni} `);
            assert.throws(() => change(present, wanted()), refusal);
            assert.throws(
                () => change(present, { ...wanted(), replaceCni: replaceCni === "cilium" ? "calico" : "cilium" }),
                refusal,
            );
            assert.match(change(present, { ...wanted(), replaceCni }).join(), /until you restart their nodes/);
        });
    }

    it("needs no confirmation for a new version, or between its manifest and its name", () => {
        assert.deepEqual(
            [
                change(ofFlannel, {}),
                change([object("DaemonSet", "kube-flannel-ds-amd64")], {}),
                change(ofFlannel, manifest(ofFlannel)),
                change(calicoWith("vxlan"), calico()),
                change(calicoWith("vxlan"), manifest(calicoWith("bird"))),
                change(ofOperator, manifest(ofOperator)),
                change(ciliumWith({ ipam: "kubernetes" }), { cni: "cilium" }),
                change("release", { cni: "cilium" }),
                change(ofRouter, manifest([...ofRouter, object("DaemonSet", "multus")])),
                change([], { cni: "none" }),
            ].flat(),
            [],
        );
    });

    it("leaves the objects of Cilium's manifest to Helm, and does not take them back", () => {
        const [plan] = planned({ cni: "cilium" });
        const objects = inState(ciliumWith({}));
        assert.deepEqual(leftToHelm(plan, objects), objects);
        assert.deepEqual(
            [...leftToHelm(plan, [...objects, ...inState("release")]), ...leftToHelm(plan, inState(ofFlannel))],
            [],
        );
        assert.throws(
            () => change("release", { ...manifest(ciliumWith({})), replaceCni: "cilium" }),
            /Helm would delete/,
        );
    });

    it("warns if it is added to a running cluster, or if a confirmation is left over", () => {
        assert.match(change([], {}).join(), /adds a pod network to a running cluster/);
        assert.deepEqual(checkNetworkChange(...planned({}), [], false), []);
        assert.match(change(ofFlannel, { replaceCni: "calico" }).join(), /replaceCni has no effect/);
    });

    const withRange: Record<string, (range: string) => Network> = {
        "flannel's manifest": (range) => manifest(flannelWith(range)),
        "Calico's manifest": (range) => manifest(calicoWith("bird", { CALICO_IPV4POOL_CIDR: range })),
        "Calico's values": (range) => ({ ...calico(), cniValues: { CALICO_IPV4POOL_CIDR: range } }),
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
