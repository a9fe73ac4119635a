import { createHash } from "node:crypto";
import type { ClusterPlan } from "./clusterPlan";
import { bindPortOf } from "./schema/formats";
import { unappliedNodeSettings, unappliedSettings } from "./unappliedSettings";
import type { Mistake } from "./validation/configError";
import { hasSecretAt } from "./validation/secrets";

/** What the state keeps of a configuration, so that the next preview finds changes that would not be applied. */
export interface SettingsRecord {
    /** Values of the immutable settings by path. */
    immutable: Record<string, string>;
    /** Digests of the settings that are not rolled out, by path. */
    unapplied: Record<string, string>;
    /** Digests of the nodes' names, by the digests of their settings. Most nodes are alike, so each takes 7 bytes. */
    nodes: Record<string, string>;
}

interface ImmutableSetting {
    path: string;
    /** Name in messages, as in those of the hosts. */
    name: string;
    value: string;
}

/** Number of nodes that a warning names. */
const namedNodes = 5;

/** Returns the record of a plan. Keep it only after the masters have accepted the plan: it decides what is refused. */
export function settingsRecord(plan: ClusterPlan): SettingsRecord {
    const groups: Record<string, string[]> = {};
    for (const node of [...plan.masters, ...plan.workers]) {
        const settings = unappliedNodeSettings(node, plan)
            .map(({ value }) => digestOf(value))
            .join();
        groups[settings] ??= [];
        groups[settings].push(digestOf(node.name));
    }
    return {
        immutable: Object.fromEntries(immutableSettings(plan).map(({ path, value }) => [path, value])),
        unapplied: Object.fromEntries(unappliedSettings(plan).map(({ path, value }) => [path, digestOf(value)])),
        nodes: Object.fromEntries(Object.entries(groups).map(([settings, names]) => [settings, names.sort().join()])),
    };
}

/** Finds changes of the cluster's immutable settings. Each host refuses those of its own settings. */
export function changeMistakes(previous: SettingsRecord, plan: ClusterPlan): Mistake[] {
    return immutableSettings(plan).flatMap(({ path, name, value }) => {
        const had = previous.immutable[path] ?? value;
        // The former value of a secret is one, too, but is no longer in the configuration.
        const former = hasSecretAt(`cluster.${path}`) ? "another value" : had;
        const words = `${name} cannot be changed: the cluster has ${former}, and the configuration says ${value}; set it back, or create a new cluster and move the workloads`;
        return had === value ? [] : [{ path: `cluster.${path}`, words }];
    });
}

/** Warns about changes that the hosts which have joined do not get. */
export function changeWarnings(previous: SettingsRecord, plan: ClusterPlan): string[] {
    if (plan.adoption && !("etcd.topology" in previous.immutable)) {
        return []; // until this run, the cluster has kept its own settings, so the record is about others
    }
    const ofCluster = unappliedSettings(plan)
        .filter(({ path, value, words }) => words && differs(previous.unapplied[path], value))
        .map(({ path, words }) => `cluster.${path} has changed, but ${words}`);
    return [...ofCluster, ...nodeWarnings(previous, plan)];
}

function nodeWarnings(previous: SettingsRecord, plan: ClusterPlan): string[] {
    const recorded = new Map(
        Object.entries(previous.nodes).flatMap(([settings, names]) =>
            names.split(",").map((name) => [name, settings.split(",")]),
        ),
    );
    const changes = [...plan.masters, ...plan.workers].flatMap((node) => {
        const had = recorded.get(digestOf(node.name)) ?? [];
        return unappliedNodeSettings(node, plan)
            .filter(({ value, words }, index) => words && differs(had[index], value))
            .map(({ path, words }) => ({ name: node.name, path, words }));
    });
    return [...new Map(changes.map(({ path, words }) => [path, words]))].map(([path, words]) => {
        const names = changes.filter((change) => change.path === path).map(({ name }) => name);
        const more = names.length > namedNodes ? ` and ${names.length - namedNodes} more` : "";
        return `The setting ${path} of ${names.slice(0, namedNodes).join(", ")}${more} has changed, but ${words}`;
    });
}

/** An adopted cluster has only its port: its other settings do not come from the configuration. */
function immutableSettings({ adopted, etcd, network, kubeadm }: ClusterPlan): ImmutableSetting[] {
    const port = { path: "kubeadm.bindPort", name: "bindPort", value: String(bindPortOf({ kubeadm })) };
    if (adopted) {
        return [port];
    }
    const { clusterName = "kubernetes", apiServer } = kubeadm.clusterConfiguration;
    const prefix = apiServer?.extraArgs?.find(({ name }) => name === "etcd-prefix")?.value ?? "/registry";
    const networks = ["podSubnet", "serviceSubnet", "dnsDomain"] as const;
    return [
        { path: "etcd.topology", name: "the etcd topology", value: `${etcd.topology} etcd` },
        ...networks.map((name) => ({ path: `network.${name}`, name, value: network[name] })),
        { path: "kubeadm.clusterConfiguration.clusterName", name: "clusterName", value: clusterName },
        { path: "kubeadm.clusterConfiguration.apiServer.extraArgs", name: "etcd-prefix", value: prefix },
        port,
    ];
}

/** A setting that the record does not have is new, and has not changed. */
function differs(recorded: string | undefined, value: unknown): boolean {
    return recorded !== undefined && recorded !== digestOf(value);
}

function digestOf(value: unknown): string {
    const text = JSON.stringify(value ?? null, withSortedKeys);
    return createHash("sha256").update(text).digest("base64url").slice(0, 6);
}

function withSortedKeys(_: string, value: unknown): unknown {
    return typeof value === "object" && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
        : value;
}
