import { Output } from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { KubernetesObject } from "../../config/files/readManifest";
import { networkAddonNames } from "../../config/networkAddons";
import { ConfigError } from "../../config/validation/configError";
import { valueAt } from "../../config/validation/settingPath";
import { containersOf } from "./calico";
import { cilium } from "./cilium";
import { flannel } from "./flannel";
import { isRelease, releaseType } from "./helmRelease";
import { holdsData } from "./holdsData";
import { nameOf } from "./manifest";

/** An object or the Helm release of the pod network. The state has no other record of the add-on. */
export interface NetworkPart {
    /** Pulumi's. */
    type: string;
    /** Without the name of the network's component: "daemonset-kube-system-calico-node". Empty for the release. */
    name: string;
    outputs?: object;
}

type Removed = NonNullable<ClusterPlan["network"]["removeCni"]>;

/** Parts of the names of other add-ons' DaemonSets. One that is missing here gets a warning instead of a refusal. */
const otherAgents = ["antrea", "canal", "kindnet", "kube-ovn", "kube-router", "ovnkube", "weave"];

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
    const { cni, removeCni, podSubnet } = plan.network;
    const applied = cni === "flannel" ? flannel({ podSubnet, pluginOnHosts: false }) : objects;
    const wanted: NetworkPart[] =
        cni === "cilium"
            ? [{ type: releaseType, name: "", outputs: cilium(plan) }]
            : applied.map((object) => ({ type: `:${object.kind}`, name: nameOf(object), outputs: object }));
    refuseSecondCilium(present, wanted);
    const changes = [...removals(present, wanted), ...conversions(present, wanted)];
    const confirmed = changes.find(({ addon }) => addon === removeCni);
    if (confirmed) {
        return [
            `cluster.network.cni ${confirmed.words}. Pods have no network until an add-on runs, and you have restarted their nodes (${guide})`,
        ];
    }
    for (const { addon, words, instead } of changes) {
        refuse(
            `${words}, and all pods would lose their network; ${instead}, or confirm the change with network.removeCni: ${addon} (${guide})`,
        );
    }
    return [
        ...doubts(present, wanted),
        ...(removeCni
            ? [`cluster.network.removeCni has no effect, because this run does not remove ${removeCni}. Remove it`]
            : []),
        ...(hasNodes && present.every(({ outputs }) => holdsData(outputs)) && cni !== "none"
            ? [
                  "cluster.network.cni adds a pod network to a running cluster. If you have installed one yourself, set none: two do not work together",
              ]
            : []),
    ];
}

/** Pulumi creates the new form before it deletes the old one, and both have the same objects. No confirmation helps. */
function refuseSecondCilium(present: NetworkPart[], wanted: NetworkPart[]): void {
    if (![present, wanted].every((parts) => agentsIn(parts).includes("cilium"))) {
        return;
    }
    if (present.some(isRelease) && !wanted.some(isRelease)) {
        refuse(
            `is a manifest of Cilium, but Helm would delete the same objects with its release; keep cilium, and set cniSource or cniValues (${guide})`,
        );
    }
    if (!present.some(isRelease) && wanted.some(isRelease)) {
        refuse(
            `is cilium, but the cluster has Cilium from a manifest, whose objects Helm cannot take over; keep the manifest (${guide})`,
        );
    }
}

interface Change {
    /** What confirms it. */
    addon: Removed;
    words: string;
    instead: string;
}

function removals(present: NetworkPart[], wanted: NetworkPart[]): Change[] {
    const [had, gets] = [present, wanted].map(agentsIn);
    const removal = (addon: Removed, name: string = addon) => ({
        addon,
        words: `removes ${name} from the running cluster`,
        instead: "set it back",
    });
    const own = networkAddonNames.filter((addon) => had.includes(addon));
    if (own.length > 0) {
        return own.filter((addon) => !gets.includes(addon)).map((addon) => removal(addon));
    }
    const isRemoved = had.length > 0 ? !had.some((agent) => gets.includes(agent)) : losesUnknownAgent(present, wanted);
    return isRemoved ? [removal("manifest", "the add-on of the previous manifest")] : [];
}

/** All DaemonSets that could be the agent go, and none comes that could be the same under a new name. */
function losesUnknownAgent(present: NetworkPart[], wanted: NetworkPart[]): boolean {
    // Multus only calls other plugins, and stays when they change.
    const [had, gets] = [present, wanted].map((parts) =>
        namesOf(parts, "DaemonSet").filter((name) => !name.includes("multus")),
    );
    const mayBeRenamed = gets.length > 0 && agentsIn(wanted).length === 0;
    return had.length > 0 && !had.some((name) => gets.includes(name)) && !mayBeRenamed;
}

/** Finds changes of how an add-on that stays works. */
function conversions(present: NetworkPart[], wanted: NetworkPart[]): Change[] {
    return modes.flatMap(({ addon, name, of, instead }) => {
        const [had, gets] = [present, wanted].map(of);
        return typeof had === "string" && typeof gets === "string" && had !== gets
            ? [{ addon, words: `changes ${name} from ${had} to ${gets}`, instead }]
            : [];
    });
}

/** Returns warnings about changes that may or may not take the network away. */
function doubts(present: NetworkPart[], wanted: NetworkPart[]): string[] {
    const staying = agentsIn(present).filter((agent) => agentsIn(wanted).includes(agent));
    // An operator's manifest has no DaemonSet.
    const kind = namesOf(present, "DaemonSet").length === 0 && staying.length === 0 ? "Deployment" : "DaemonSet";
    const gone = namesOf(present, kind).filter(
        (name) => !namesOf(wanted, kind).includes(name) && !staying.some((agent) => name.includes(agent)),
    );
    const unknown = modes.filter(({ of }) => of(present) !== undefined && Output.isInstance(of(wanted)));
    return [
        ...(gone.length > 0 ? [`removes ${gone.join(", ")}. If pods get their network from that, they lose it`] : []),
        ...unknown.map(
            ({ name }) => `may change ${name}, whose value is an Output. If it does, pods lose their network`,
        ),
    ].map((words) => `cluster.network.cni ${words} (${guide})`);
}

interface Mode extends Omit<Change, "words"> {
    name: string;
    /** Undefined if these parts do not have it. */
    of(parts: NetworkPart[]): unknown;
}

/**
 * Settings that running pods depend on.
 * Sources: flannel's Documentation/running.md; Calico's manifests/calico.yaml; Cilium's templates/cilium-configmap.yaml
 */
const modes: Mode[] = [
    {
        addon: "flannel",
        name: "flannel's backend",
        of: (parts) =>
            /"Type"\s*:\s*"([^"]*)"/i.exec(String(inConfigMap(parts, "kube-flannel-cfg", "net-conf.json")))?.[1],
        instead: "use a manifest with the same backend",
    },
    {
        addon: "calico",
        name: "Calico's installation",
        of: (parts) => {
            const way = parts.some(isCalicoOperator) ? "its operator" : "a plain manifest";
            return agentsIn(parts).includes("calico") ? way : undefined;
        },
        instead: "set it back",
    },
    {
        addon: "calico",
        name: "Calico's backend",
        of: (parts) =>
            inEnvironment(parts, "CALICO_NETWORKING_BACKEND") ?? inConfigMap(parts, "calico-config", "calico_backend"),
        instead: "keep the backend in the manifest (with calico, network.cniSource) and in network.cniEnv",
    },
    {
        addon: "cilium",
        name: "Cilium's ipam.mode",
        of: (parts) => inRelease(parts, "ipam", "mode") ?? inConfigMap(parts, "cilium-config", "ipam"),
        instead: "set it back",
    },
    {
        addon: "cilium",
        name: "Cilium's routing mode",
        of: (parts) => {
            const isNative = ["eni", "gke"].some((cloud) => inRelease(parts, cloud, "enabled") === true);
            return inRelease(parts)
                ? inRelease(parts, "routingMode") || (isNative ? "native" : "tunnel")
                : inConfigMap(parts, "cilium-config", "routing-mode");
        },
        instead: "set it back",
    },
];

function inConfigMap(parts: NetworkPart[], configMap: string, key: string): unknown {
    const found = parts.find(({ type, name }) => type.endsWith(":ConfigMap") && name.endsWith(`-${configMap}`));
    return valueAt(found?.outputs, ["data", key]);
}

function inEnvironment(parts: NetworkPart[], variable: string): unknown {
    const containers = parts.flatMap(({ outputs = {} }) => containersOf(outputs as KubernetesObject));
    return containers.flatMap(({ env }) => env ?? []).find(({ name }) => name === variable)?.value;
}

function inRelease(parts: NetworkPart[], ...path: string[]): unknown {
    return valueAt(parts.find(isRelease)?.outputs, ["values", ...path]);
}

/** The names of DaemonSets differ between versions and distributions, but they contain that of the add-on. */
function agentsIn(parts: NetworkPart[]): string[] {
    return [...networkAddonNames, ...otherAgents].filter(
        (addon) =>
            namesOf(parts, "DaemonSet").some((name) => name.includes(addon)) ||
            (addon === "calico" && parts.some(isCalicoOperator)) ||
            (addon === "cilium" && parts.some(isRelease)),
    );
}

function namesOf(parts: NetworkPart[], kind: string): string[] {
    return parts.filter(({ type }) => type.endsWith(`:${kind}`)).map(({ name }) => name);
}

function isCalicoOperator({ type, name }: NetworkPart): boolean {
    return type.endsWith(":Deployment") && name.endsWith("-tigera-operator");
}

function refuse(words: string): never {
    throw new ConfigError([{ path: "cluster.network.cni", words }]);
}
