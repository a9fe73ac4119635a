import type { ClusterPlan } from "../../config/clusterPlan";
import type { KubernetesObject } from "../../config/files/readManifest";
import { namedAddon, networkAddonNames } from "../../config/networkAddons";
import { ConfigError } from "../../config/validation/configError";
import { valueAt } from "../../config/validation/settingPath";
import { cilium } from "./cilium";
import { nameOf } from "./manifest";

/** An object or the Helm release of the pod network. The state has no other record of the add-on. */
export interface NetworkPart {
    /** Pulumi's. */
    type: string;
    /** Without the name of the network's component: "daemonset-kube-system-calico-node". Empty for the release. */
    name: string;
    outputs?: object;
}

type Replaced = NonNullable<ClusterPlan["network"]["replaceCni"]>;

const guide = "docs/network.md, 'Change the add-on'";

/**
 * Compares the configured add-on with the one in the state, and returns warnings.
 * @param objects of the configured manifest
 * @param hasNodes whether nodes have joined
 * @throws ConfigError if the run would take the pods' network away, and the user has not confirmed that
 */
export function checkNetworkChange(
    plan: ClusterPlan,
    objects: KubernetesObject[],
    present: NetworkPart[],
    hasNodes: boolean,
): string[] {
    const { cni, replaceCni } = plan.network;
    const wanted = objects.map((object) => ({ type: `:${object.kind}`, name: nameOf(object), outputs: object }));
    if (cni !== "cilium" && present.some(isRelease) && addonsIn(wanted).includes("cilium")) {
        refuse(
            `is a manifest of Cilium, but Helm would delete the same objects with its release; keep cilium, and set cniSource or cniValues`,
        );
    }
    const changes = [...removals(plan, present, wanted), ...conversions(plan, present, wanted)];
    const confirmed = changes.find(({ addon }) => addon === replaceCni);
    if (confirmed) {
        return [
            `cluster.network.cni ${confirmed.words}. Pods have no network until you restart their nodes (${guide})`,
        ];
    }
    for (const { addon, words, instead } of changes) {
        refuse(
            `${words}, and all pods would lose their network; ${instead}, or confirm the change with network.replaceCni: ${addon} (${guide})`,
        );
    }
    return [
        ...(replaceCni
            ? [`cluster.network.replaceCni has no effect, because this run does not replace ${replaceCni}. Remove it`]
            : []),
        ...(hasNodes && present.length === 0 && cni !== "none"
            ? [
                  "cluster.network.cni adds a pod network to a running cluster. If you have installed one yourself, set none: two do not work together",
              ]
            : []),
    ];
}

/** The objects of a manifest of Cilium that its release takes over in this run. */
export function leftToHelm({ network }: ClusterPlan, present: NetworkPart[]): NetworkPart[] {
    return network.cni === "cilium" && addonsIn(present).join() === "cilium" && !present.some(isRelease) ? present : [];
}

interface Change {
    /** What confirms it. */
    addon: Replaced;
    words: string;
    instead: string;
}

function removals({ network: { cni } }: ClusterPlan, present: NetworkPart[], wanted: NetworkPart[]): Change[] {
    const named = namedAddon(cni);
    const staying = named ? [named] : addonsIn(wanted);
    const keepsAgent = daemonSetsOf(present).some((name) => daemonSetsOf(wanted).includes(name));
    return addonsIn(present)
        .filter((addon) => (addon === "manifest" ? !keepsAgent : !staying.includes(addon)))
        .map((addon) => ({
            addon,
            words: `removes ${addon === "manifest" ? "the add-on of the previous manifest" : addon} from the running cluster`,
            instead: "set it back",
        }));
}

/** Finds a move from an add-on's manifest to its name that would change how the add-on works. */
function conversions(plan: ClusterPlan, present: NetworkPart[], wanted: NetworkPart[]): Change[] {
    const { cni } = plan.network;
    const setting = (parts: NetworkPart[], configMap: string, key: string) => {
        const value = valueAt(parts.find(({ name }) => name.endsWith(`-${configMap}`))?.outputs, ["data", key]);
        return typeof value === "string" ? value : undefined;
    };
    if (cni === "calico" && present.some(isCalicoOperator)) {
        return [
            { addon: cni, words: "removes Calico's operator and what it has installed", instead: "keep the manifest" },
        ];
    }
    if (cni === "calico") {
        const [had, gets] = [present, wanted].map((parts) => setting(parts, "calico-config", "calico_backend"));
        const instead = "set your manifest as network.cniSource";
        return had && had !== gets
            ? [{ addon: cni, words: `changes Calico's backend from ${had} to ${gets}`, instead }]
            : [];
    }
    const had = setting(leftToHelm(plan, present), "cilium-config", "ipam");
    const gets = had && valueAt(cilium(plan).values, ["ipam", "mode"]);
    const instead = "set the manifest's ipam.mode and ranges in network.cniValues";
    return typeof gets === "string" && had !== gets
        ? [{ addon: "cilium", words: `changes Cilium's ipam.mode from ${had} to ${gets}`, instead }]
        : [];
}

/** The names of DaemonSets differ between versions and distributions, but they contain that of the add-on. */
function addonsIn(parts: NetworkPart[]): Replaced[] {
    const agents = daemonSetsOf(parts);
    const known = networkAddonNames.filter(
        (addon) =>
            agents.some((name) => name.includes(addon)) ||
            (addon === "calico" && parts.some(isCalicoOperator)) ||
            (addon === "cilium" && parts.some(isRelease)),
    );
    return known.length === 0 && agents.length > 0 ? ["manifest"] : known;
}

function daemonSetsOf(parts: NetworkPart[]): string[] {
    return parts.filter(({ type }) => type.endsWith(":DaemonSet")).map(({ name }) => name);
}

function isCalicoOperator({ type, name }: NetworkPart): boolean {
    return type.endsWith(":Deployment") && name.endsWith("-tigera-operator");
}

function isRelease({ type }: NetworkPart): boolean {
    return type === "kubernetes:helm.sh/v3:Release";
}

function refuse(words: string): never {
    throw new ConfigError([{ path: "cluster.network.cni", words }]);
}
