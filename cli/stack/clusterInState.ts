import type { types } from "@pulumi/command";
import { type AppliedConfig, recordIn } from "../../components/cluster/clusterRecord";
import { storedRecords } from "../../components/cluster/storedRecords";
import { snapshotKeyName } from "../../components/etcd/snapshotStore";
import { ageKey } from "../../components/hostFiles/ageKey";
import type { MachineRecord } from "../../components/machines/machineRecord";
import { migratedState } from "../../components/migrations/resources";
import type { PauseRecord } from "../../components/nodes/pauseRecord";
import {
    adoptionType,
    clusterType,
    externalEtcdType,
    foundingType,
    loadBalancerType,
} from "../../components/pulumi/clusterTypes";
import { revealed } from "../../components/pulumi/markedSecrets";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { attemptSuffix, type Kind, kindOf, kinds } from "../../components/pulumi/resourceNames";
import type { Elevation } from "../../components/ssh/sudo";
import { recordName } from "../../components/state/hostRecord";
import { snapshots } from "../../config/schema/snapshots";
import type { Bucket } from "../bucket";

type Connection = types.input.remote.ConnectionArgs;

/** A host with the connection of the last `pulumi up`. */
export interface HostInState {
    /** Name in the configuration. */
    name: string;
    connection: Connection;
    elevation: Elevation;
    /** Id of its cluster, if the state has one. A host with a different id refuses steps. */
    clusterId?: string;
    /** The login of the configuration, if that has changed since. */
    configured?: Pick<HostInState, "connection" | "elevation">;
}

/** A cluster as recorded in a stack's state. */
export interface ClusterInState {
    name: string;
    /** The masters that have joined. */
    masters: HostInState[];
    loadBalancers: HostInState[];
    workers: HostInState[];
    /** The hosts with etcd members that the program has set up: `masters` itself, or dedicated hosts. */
    etcdHosts: HostInState[];
    /** The private key of age for stored snapshots, if there are any. */
    snapshotKey?: string;
    /** Where the last `pulumi up` has let the hosts store snapshots. */
    bucket?: Bucket;
    /** The configuration of the last `pulumi up` in which all masters have joined. */
    applied?: AppliedConfig;
    /** That of a run that removes nodes. It differs from `applied` if the run has stopped before they could leave. */
    newestConfig?: AppliedConfig;
    /** Those that were trusted on first use. */
    hostKeys?: MachineRecord["hostKeys"];
    /** The records that have those keys, by the name of the host. */
    machines?: Record<string, MachineRecord | undefined>;
    /** The patches that give the Nodes their labels, by the name of the node. */
    labels?: Record<string, LabelPatch>;
    /** What each paused worker lacks, by its name. */
    lacks?: Record<string, string[]>;
    adopted?: true;
    /** Set if etcd does not run on the masters, also if the user has set it up. */
    hasExternalEtcd?: true;
}

/** What the Kubernetes provider has applied, and under which name. */
export interface LabelPatch {
    fieldManager: string;
    metadata: object;
}

/** A host with two roles is in the list twice. */
export function hostsOf({ masters, workers, loadBalancers, etcdHosts }: ClusterInState): HostInState[] {
    return [...masters, ...workers, ...loadBalancers, ...etcdHosts];
}

/** The fields that are read here of a resource in the JSON of `pulumi stack export`. */
interface Resource {
    urn: string;
    type: string;
    parent?: string;
    inputs?: Record<string, unknown>;
    outputs?: Record<string, unknown>;
}

/**
 * Reads the clusters from a stack's state. The state also has the connections of their hosts, so this works for any
 * program that uses the components, and for hosts that are no longer in the configuration.
 * @param exported JSON of `pulumi stack export --show-secrets`
 * @throws RunError if a newer version has written it
 */
export function clustersInState(exported: string): ClusterInState[] {
    const { deployment } = JSON.parse(exported) as { deployment: { resources?: Resource[] } };
    const resources: Resource[] = migratedState(deployment.resources ?? []);
    const children = Map.groupBy(resources, ({ parent }) => parent);
    const childrenOf = (urn: string): Resource[] => children.get(urn) ?? [];
    const below = (urn: string): Resource[] => childrenOf(urn).flatMap((child) => [child, ...below(child.urn)]);
    const hasStep = (part: Resource, step: Kind) =>
        childrenOf(part.urn).some(
            ({ urn }) => !urn.endsWith(attemptSuffix) && kindOf(nameInUrn(urn), nameInUrn(part.urn), [step]),
        );
    return resources
        .filter(({ type }) => type === clusterType)
        .map(({ urn, outputs }) => {
            recordIn({ record: revealed(outputs?.record) }); // refuses the state of a later release
            const cluster = nameInUrn(urn);
            const parts = childrenOf(urn);
            const id = parts
                .filter(({ type }) => type === foundingType)
                .flatMap((part) => childrenOf(part.urn))
                .find((one) => nameInUrn(one.urn) === `${cluster}-id`)?.outputs?.result;
            const withId = (host: HostInState): HostInState =>
                id === undefined ? host : { ...host, clusterId: revealed(id) as string };
            const records = storedRecords(cluster, below(urn));
            // A host that its first step has refused has a record, too.
            const hostsIn = (components: Resource[]): HostInState[] =>
                components
                    .filter((part) => kinds.first.some((step) => hasStep(part, step)))
                    .flatMap(
                        (part) =>
                            records.get(recordName({ host: nameInUrn(part.urn).slice(cluster.length + 1) })) ?? [],
                    )
                    .flatMap(({ host, login }) => (login ? withId({ name: host, ...login }) : []))
                    .sort(byName);
            const masters = parts.filter((part) => part.type === masterType && hasStep(part, "join"));
            const workers = parts.filter(({ type }) => type === workerType);
            const loadBalancers = parts.filter(({ type }) => type === loadBalancerType);
            const external = parts.find(({ type }) => type === externalEtcdType);
            const members = external && childrenOf(external.urn).filter(({ type }) => type === etcdMemberType);
            const ofMasters = hostsIn(masters);
            const key = parts.find(({ urn }) => nameInUrn(urn) === snapshotKeyName(cluster))?.outputs?.base64;
            const machines = recordsOf<MachineRecord>("machine", cluster, [...parts, ...(members ?? [])], resources);
            const pauses = recordsOf<PauseRecord>("paused", cluster, parts, resources);
            const hostKeys = machines.flatMap(([, record]) => Object.entries(record?.hostKeys ?? {}));
            const newest = parts.find(({ type }) => type === foundingType)?.outputs?.newestConfig;
            const labels = labelsOf(parts.flatMap((part) => childrenOf(part.urn)));
            const bucket = bucketOf(cluster, outputs);
            return {
                ...(bucket && { bucket }),
                ...(pauses.length > 0 && {
                    lacks: Object.fromEntries(pauses.map(([name, record]) => [name, record?.lacks ?? []])),
                }),
                ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
                ...(hostKeys.length > 0 && {
                    hostKeys: Object.fromEntries(hostKeys),
                    machines: Object.fromEntries(machines),
                }),
                ...(key !== undefined && {
                    snapshotKey: ageKey(Buffer.from(revealed(key) as string, "base64")).identity,
                }),
                ...(outputs?.applied !== undefined && { applied: revealed(outputs.applied) as AppliedConfig }),
                ...(Boolean(newest) && { newestConfig: revealed(newest) as AppliedConfig }),
                ...(parts.some(({ type }) => type === adoptionType) && { adopted: true }),
                ...(parts.some((part) => hasStep(part, "check-etcd")) && { hasExternalEtcd: true }),
                name: cluster,
                masters: ofMasters,
                workers: hostsIn(workers),
                loadBalancers: hostsIn(loadBalancers),
                etcdHosts: members ? hostsIn(members) : ofMasters,
            };
        });
}

/**
 * Finds a master or the host of an etcd member by its name in the configuration ("m1") or with the cluster's name
 * ("prod-m1").
 * @throws Error if there is none, or one in several clusters
 */
export function findHost(clusters: ClusterInState[], from: string, kind: "masters" | "etcdHosts") {
    const known = clusters.flatMap((cluster) => cluster[kind].map((host) => ({ cluster, host })));
    const found = known.filter(({ cluster, host }) => [host.name, `${cluster.name}-${host.name}`].includes(from));
    if (found.length !== 1) {
        const all = known.map(({ cluster, host }) => (clusters.length > 1 ? `${cluster.name}-` : "") + host.name);
        const [one, several] = kind === "masters" ? ["master", "masters"] : ["host of etcd", "hosts of etcd"];
        throw new Error(
            `${from} is ${found.length === 0 ? `no ${one}` : `a ${one} of several clusters`} in this stack's state. Its ${several}: ${all.join(", ") || "none"}`,
        );
    }
    return found[0];
}

function bucketOf(cluster: string, outputs: Resource["outputs"]): Bucket | undefined {
    const applied = revealed(outputs?.applied) as AppliedConfig | undefined;
    const s3 = snapshots.shape.s3.safeParse(applied?.config?.snapshots?.s3).data;
    const secretAccessKey = revealed(outputs?.s3SecretAccessKey) as string | undefined;
    return s3 && { ...s3, prefix: s3.prefix ?? `${cluster}/`, secretAccessKey };
}

/** The order of resources in a state differs from run to run. */
function byName(one: HostInState, other: HostInState): number {
    return one.name.localeCompare(other.name, "en", { numeric: true });
}

/** The records of this kind that these hosts have. */
function recordsOf<Kept>(
    kind: Kind,
    cluster: string,
    hosts: Resource[],
    resources: Resource[],
): [host: string, record?: Kept][] {
    const parents = new Set(hosts.map(({ urn }) => urn));
    return resources
        .filter(({ urn, parent = "" }) => parents.has(parent) && kindOf(nameInUrn(urn), nameInUrn(parent), [kind]))
        .map(({ parent = "", outputs }) => [
            nameInUrn(parent).slice(cluster.length + 1),
            revealed(outputs?.input) as Kept | undefined,
        ]);
}

/** Source of the output: pulumi-kubernetes, provider/pkg/provider/provider.go, checkpointObject */
function labelsOf(resources: Resource[]): [node: string, patch: LabelPatch][] {
    return resources
        .filter(({ type }) => type === "kubernetes:core/v1:NodePatch")
        .map(({ inputs, outputs }) => {
            const metadata = revealed(inputs?.metadata) as { name: string };
            return [metadata.name, { fieldManager: String(revealed(outputs?.__fieldManager)), metadata }];
        });
}
