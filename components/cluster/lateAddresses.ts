import * as pulumi from "@pulumi/pulumi";
import { isTree } from "../../config/defaults/merge";
import type { ClusterConfig } from "../../config/schema/cluster";
import { hasBothFamilies } from "../../config/schema/families";
import { apiServerPort } from "../../config/schema/formats";
import { secretSettings } from "../../config/schema/stack";
import { ConfigError } from "../../config/validation/configError";
import { notKnown } from "../machines/machineRecord";
import { requireNoFailure } from "../pulumi/failedResources";
import type { KubeadmClusterArgs } from "./clusterInputs";

/** Settings that may be Outputs of resources in the same program, such as machines. */
type Address = "host" | "nodeIp" | "hostKey" | "endpoint" | "address" | "instance" | "providerId";

/** The same type, but addresses and host keys may be Outputs. */
type LateAddresses<T> = T extends (infer Entry)[]
    ? LateAddresses<Entry>[]
    : T extends object
      ? { [Key in keyof T]: Key extends Address ? pulumi.Input<T[Key]> : LateAddresses<T[Key]> }
      : T;

/** Arguments of `KubeadmCluster.create`. */
export type LateClusterArgs = LateAddresses<ClusterConfig> & Omit<KubeadmClusterArgs, keyof ClusterConfig>;

/**
 * Waits for the Outputs in a cluster's arguments, except for secrets. In a preview, some may not be known yet. Then addresses
 * and host keys get valid stand-ins, so that the plan has all resources.
 * @returns the arguments, and the paths with stand-ins: "masters[0].host"
 * @throws ConfigError if another setting is not known, or a secret; RunError if one is not known after a failure
 */
export async function knownAddresses(args: LateClusterArgs): Promise<{ known: KubeadmClusterArgs; unknown: string[] }> {
    const { machines, ...given } = args;
    const reader = new Reader();
    const known: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(given)) {
        const isSecret = secretSettings.some((secret) => secret === name);
        known[name] = isSecret ? await secretOf(value) : await reader.read(value, name);
    }
    if (reader.unknown.length > 0) {
        requireNoFailure(); // the run would take the stand-ins for new machines
    }
    addIpv6StandIns(known as Partial<ClusterConfig>, reader.unknown);
    return {
        known: {
            ...(known as unknown as ClusterConfig),
            machines: { ...byHost(known, (host, pool) => reader.resourcesOf(host, pool)), ...machines },
            ownMachines: { ...byHost(known, (host) => reader.ownResourcesOf(host)), ...machines },
        },
        unknown: reader.unknown,
    };
}

/** Finds resources for each host, by its name. Other mistakes in the hosts are found later. */
function byHost(
    { loadBalancer, masters, workers, loadBalancers, etcd }: Record<string, unknown>,
    find: (path: string, pool: unknown) => pulumi.Resource[],
): Record<string, pulumi.Resource[]> {
    const lists = { masters, workers, loadBalancers, "etcd.hosts": isTree(etcd) ? etcd.hosts : undefined };
    const hosts: [path: string, host: unknown][] = [
        ["loadBalancer", { name: "lb", ...(loadBalancer as object) }],
        ...Object.entries(lists).flatMap(([path, list]) =>
            Array.isArray(list) ? list.map((host, index): [string, unknown] => [`${path}[${index}]`, host]) : [],
        ),
    ];
    return Object.fromEntries(
        hosts.map(([path, host]) => [isTree(host) ? String(host.name) : "", find(path, isTree(host) && host.pool)]),
    );
}

/** Reads settings, and remembers which ones are not known, and where the others are from. */
class Reader {
    /** Paths of settings that are not known. */
    readonly unknown: string[] = [];
    /** Resources that a setting is from, by its path. */
    private readonly sources = new Map<string, pulumi.Resource[]>();

    async read(value: unknown, path: string): Promise<unknown> {
        if (value instanceof Promise) {
            return this.read(await value, path);
        }
        if (isInValues(path) && pulumi.Output.isInstance(value)) {
            return value;
        }
        if (isInValues(path) && pulumi.runtime.isRpcSecret(value)) {
            return pulumi.secret(await this.read(pulumi.runtime.unwrapRpcSecret(value), path));
        }
        if (pulumi.Output.isInstance(value)) {
            const from = new Set<pulumi.Resource>();
            const plain = await pulumi.runtime.serializeProperty(path, value, from, { keepOutputValues: false });
            this.sources.set(path, [...from]);
            return this.read(plain, path);
        }
        if (value === pulumi.runtime.unknownValue) {
            this.unknown.push(path);
            return standIn(path, this.unknown.length);
        }
        if (pulumi.runtime.isRpcSecret(value)) {
            return isAddress(path)
                ? this.read(pulumi.runtime.unwrapRpcSecret(value), path)
                : refuse(path, "is a secret");
        }
        if (Array.isArray(value)) {
            return Promise.all(value.map((one, index) => this.read(one, `${path}[${index}]`)));
        }
        return isTree(value) ? this.readTree(value, path) : value;
    }

    /** @param host path of a host. An Output can be a part of it, contain it, or be common to its pool or to all hosts. */
    resourcesOf(host: string, pool: unknown): pulumi.Resource[] {
        const places = [host, "ssh", ...(pool ? [`pools.${pool}.ssh`] : [])];
        const sources = [...this.sources].filter(([path]) =>
            places.some((place) => path.startsWith(`${place}.`) || place.startsWith(path)),
        );
        return [...new Set(sources.flatMap(([, resources]) => resources))];
    }

    /** Those that stand for the host's machine: the resources of its `instance`, or else of its addresses and its key. */
    ownResourcesOf(host: string): pulumi.Resource[] {
        const at = (paths: string[]): pulumi.Resource[] => paths.flatMap((path) => this.sources.get(path) ?? []);
        const choices = [
            at([`${host}.instance`]),
            at(["host", "nodeIp", "providerId", "hostKey"].map((setting) => `${host}.${setting}`)),
            at([...this.sources.keys()].filter((path) => host.startsWith(path))),
        ];
        return [...new Set(choices.find((resources) => resources.length > 0))];
    }

    private async readTree(tree: object, path: string): Promise<object> {
        const entries = Object.entries(tree).map(async ([key, one]) => [key, await this.read(one, `${path}.${key}`)]);
        const read = Object.fromEntries(await Promise.all(entries));
        // Otherwise its key would be looked up in known_hosts.
        return this.unknown.includes(`${path}.host`) ? { hostKey: standIn(".hostKey", 0), ...read } : read;
    }
}

/** The plan does not depend on an add-on's values, so each of them may be an Output or a secret. */
const isInValues = (path: string) => /^(addons\[\d+\]\.values|network\.cni(Values|Env))\./.test(path);

const isAddress = (path: string) => /\.(host|nodeIp|hostKey|address|instance|providerId)$|(^|\.)endpoint$/.test(path);

/** @param number different for each stand-in, because two hosts cannot have the same address */
function standIn(path: string, number: number): string {
    if (!isAddress(path)) {
        return refuse(path, "is not known yet");
    }
    if (/instance$|providerId$/.test(path)) {
        return notKnown;
    }
    if (path.endsWith("hostKey")) {
        return `ssh-ed25519 ${emptyKey}`;
    }
    if (path.endsWith("endpoint")) {
        return ["endpoint", "clientAccess.endpoint"].includes(path)
            ? `not-known-yet.invalid:${apiServerPort}`
            : "https://not-known-yet.invalid";
    }
    // Reserved for benchmarks (RFC 2544), so no host has it.
    return `198.18.${number >> 8}.${number & 255}`;
}

/** A destroy has stand-ins, too: for the machines that an earlier one has deleted. @param unknown the paths that have one */
export function isStandIn(host: unknown, unknown: string[] = []): boolean {
    return unknown.some((path, index) => standIn(path, index + 1) === host);
}

/** Replaces the stand-ins in a message. @param unknown the paths that have one */
export function withoutStandIns(message: string, unknown: string[] = []): string {
    const standIns = new Set(unknown.map((path, index) => standIn(path, index + 1)));
    return message.replace(/([\w.-]+):\d+/g, (whole, host) =>
        standIns.has(whole) || standIns.has(host) ? "[unknown]" : whole,
    );
}

/** In a dual-stack cluster, `nodeIp` of a node is a pair. 2001:2::/48 is reserved for benchmarks, too (RFC 5180). */
function addIpv6StandIns(known: Partial<ClusterConfig>, unknown: string[]): void {
    if (!hasBothFamilies(String(known.network?.podSubnet))) {
        return;
    }
    for (const [number, path] of unknown.entries()) {
        const [, list, index] = /^(masters|workers)\[(\d+)\]\.nodeIp$/.exec(path) ?? [];
        const node = known[list as "masters" | "workers"]?.[Number(index)];
        if (node) {
            node.nodeIp += `,2001:2::${(number + 1).toString(16)}`;
        }
    }
}

function refuse(path: string, words: string): never {
    const allowed = isInValues(`${path}.`)
        ? "single values in it"
        : "addresses, host keys and single values of add-ons";
    throw new ConfigError([{ path: `cluster.${path}`, words: `${words}; only ${allowed} may be` }]);
}

/** A secret map has its keys only when it is known. Hosts without an entry use a different setting. */
async function secretOf(value: unknown): Promise<unknown> {
    const plain = await pulumi.runtime.serializeProperty("secrets", value as pulumi.Input<unknown>, new Set(), {
        keepOutputValues: false,
    });
    const known = pulumi.runtime.unwrapRpcSecret(plain);
    return pulumi.Output.isInstance(value) && isTree(known)
        ? Object.fromEntries(
              Object.keys(known).map((name) => [name, (value as pulumi.Output<Record<string, string>>)[name]]),
          )
        : value;
}

/** An ed25519 key of zeros in the format of RFC 4253, section 6.6. */
const emptyKey = Buffer.concat([
    Buffer.from([0, 0, 0, 11]),
    Buffer.from("ssh-ed25519"),
    Buffer.from([0, 0, 0, 32]),
    Buffer.alloc(32),
]).toString("base64");
