import { cilium } from "../../components/addons/cilium";
import { flannel } from "../../components/addons/flannel";
import { addonManifests } from "../../components/addons/loadManifest";
import { type KubernetesObject, nameOf } from "../../components/addons/manifest";
import { networkManifest } from "../../components/addons/networkManifest";
import { placesOf } from "../../components/hostFiles/places";
import { type Asked, askHosts } from "../../components/hostReport/askHosts";
import { libraryScripts } from "../../components/ssh/hostScripts";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { ClusterHosts } from "../stack/clusterHosts";

const script = "discover/ownership.sh";

const facts = [
    // All hosts of a cluster. `ca` has a digest of each trusted CA, `version` also the target of an unfinished upgrade.
    ...(["role", "name", "id", "ca", "version", "router"] as const),
    // Hosts that have had a round of maintenance, or have joined with one: "GENERATION …".
    "round",
    // Masters. `digest` is "DIGEST  FILE", and `key` has the names of the encryption keys.
    ...(["etcd", "adopted", "externalCa", "generation", "until", "digest", "etcdServers"] as const),
    ...(["endpoint", "audit", "key", "encrypted"] as const),
    // Masters: the names of their files with keys that only restores need.
    "restoreKeys",
    // Masters whose API server answers: "NAME ROLE …", "KIND NAMESPACE NAME MANAGERS", "NAMESPACE/NAME".
    ...(["node", "object", "release"] as const),
] as const;

/** The lines of hosts/discover/ownership.sh for each fact. */
export type Ownership = Record<(typeof facts)[number], string[]>;

export function ownershipOf(stdout: string): Ownership {
    const lines = stdout.split("\n");
    const valuesOf = (fact: string): string[] =>
        lines.filter((line) => line.startsWith(`${fact}=`)).map((line) => line.slice(fact.length + 1));
    return Object.fromEntries(facts.map((fact) => [fact, valuesOf(fact)])) as Ownership;
}

/** Asks each host in each of its roles. @param objects those of the add-ons */
export function askOwnership(
    { plan, loginOf }: ClusterHosts,
    objects: KubernetesObject[],
): Promise<Asked<Ownership>[]> {
    const items = objects.map(({ apiVersion, kind, metadata: { name, namespace } }) => ({
        apiVersion,
        kind,
        metadata: { name, namespace },
    }));
    const list = `${JSON.stringify({ apiVersion: "v1", kind: "List", items })}\n`;
    const places = placesOf(plan).map((place) => ({
        ...place,
        settings: `${place.role}\n${place.role === "master" ? list : ""}`,
    }));
    return askHosts({ script, scripts: [...libraryScripts(), script], parse: ownershipOf }, places, loginOf);
}

/** The objects that the stack applies, other than those of Helm releases. */
export interface AddonObjects {
    network: KubernetesObject[];
    /** Those of the network, too. */
    all: KubernetesObject[];
}

export function addonObjects(plan: ClusterPlan): AddonObjects {
    const { cni, podSubnet } = plan.network;
    const network = cni === "flannel" ? flannel({ podSubnet, pluginOnHosts: false }) : networkManifest(plan)?.objects;
    const listed = [...addonManifests(plan).values()].flatMap(({ objects }) => objects);
    return { network: network ?? [], all: [...(network ?? []), ...listed] };
}

/** The managers with which Pulumi has applied these objects, and the labels of Nodes. */
export function fieldManagers(answer: Ownership, objects: KubernetesObject[]): Record<string, string> {
    const entries = inCluster(answer, objects).flatMap(({ object, managers }) => {
        const manager = managers.find((one) => one.startsWith("pulumi-kubernetes-"));
        return manager ? [[nameOf(object), manager]] : [];
    });
    return Object.fromEntries(entries);
}

/** A Helm release that the stack file has. */
export interface Release {
    /** The end of its resource's name, after "CLUSTER-addons-" (components/addons/addons.ts). */
    resource: string;
    name: string;
    namespace: string;
}

/** Those that the cluster has. @param present NAMESPACE/NAME */
export function releasesIn(present: string[], plan: ClusterPlan): Release[] {
    const charts = [
        ...(plan.network.cni === "cilium" ? [{ ...cilium(plan), resource: "network" }] : []),
        ...plan.addons.filter(({ chart }) => chart).map((addon) => ({ ...addon, resource: `listed-${addon.name}` })),
    ];
    return charts
        .map(({ resource, name, namespace = "kube-system" }) => ({ resource, name, namespace }))
        .filter(({ name, namespace }) => present.includes(`${namespace}/${name}`));
}

/** The Nodes, and those of these objects that the cluster has. */
export function inCluster(
    { object: lines }: Ownership,
    objects: KubernetesObject[],
): { object: KubernetesObject; managers: string[] }[] {
    return lines.flatMap((line) => {
        const [kind, namespace, name, managers = ""] = line.split(/\s+/);
        const isIt = ({ kind: other, metadata }: KubernetesObject): boolean =>
            other === kind && metadata.name === name && ["<none>", metadata.namespace ?? "default"].includes(namespace);
        const object = kind === "Node" ? { apiVersion: "v1", kind, metadata: { name } } : objects.find(isIt);
        return object ? [{ object, managers: managers.split(",") }] : [];
    });
}
