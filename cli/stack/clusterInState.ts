import type { types } from "@pulumi/command";
import type { AppliedConfig } from "../../components/cluster/clusterRecord";
import type { PreviousCluster } from "../../components/cluster/previousCluster";
import { clustersIn, previousCluster } from "../../components/cluster/previousCluster";
import { restoreRecordOf } from "../../components/cluster/restore";
import { snapshotKeyResource } from "../../components/etcd/snapshotStore";
import { ageKey } from "../../components/hostFiles/ageKey";
import type { Role } from "../../components/hostFiles/hostSettings";
import type { MachineRecord } from "../../components/machines/machineRecord";
import type { UserKubeconfig } from "../../components/pki/userKubeconfigs";
import { revealed } from "../../components/pulumi/markedSecrets";
import { kinds, kubeconfigsRecord, stepResource } from "../../components/pulumi/resourceNames";
import type { StoredResource } from "../../components/pulumi/state";
import type { HostStepName } from "../../components/pulumi/steps";
import type { Elevation } from "../../components/ssh/sudo";
import { recordName } from "../../components/state/hostRecord";
import { snapshots, uploadPrefix } from "../../config/schema/snapshots";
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
    /** Those of `users`. */
    kubeconfigs?: UserKubeconfig[];
    adopted?: true;
    isRehearsal?: true;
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

/**
 * Reads the clusters from a stack's state. The state also has the connections of their hosts, so this works for any
 * program that uses the components, and for hosts that are no longer in the configuration.
 * @param exported JSON of `pulumi stack export --show-secrets`
 * @throws RunError if a newer version has written it
 */
export function clustersInState(exported: string): ClusterInState[] {
    const { resources = [] } = (revealed(JSON.parse(exported)) as { deployment: { resources?: StoredResource[] } })
        .deployment;
    const state = Object.fromEntries(resources.filter((one) => !one.delete).map((one) => [one.urn, one]));
    return clustersIn(state).map((name) => forCommands(previousCluster(state, name), state));
}

function forCommands(previous: PreviousCluster, state: Record<string, StoredResource>): ClusterInState {
    const { name, id: clusterId, hosts, records, outputs, machines, paused, applied, newestConfig } = previous;
    // A host whose removal has failed has only its record, and may have left.
    const has = (host: string, steps: HostStepName[]): boolean =>
        steps.some((step) => outputs.has(stepResource(host, step)));
    const withRole = (role: Role): HostInState[] =>
        [...hosts.values()]
            .filter((host) => host.role === role && has(host.name, role === "master" ? kinds.joins : kinds.first))
            .flatMap(({ name: host }) => {
                const login = records.get(recordName({ host }))?.login;
                return login ? { name: host, ...login, ...(clusterId && { clusterId }) } : [];
            })
            .sort(byName);
    const masters = withRole("master");
    const key = outputs.get(snapshotKeyResource)?.base64 as string | undefined;
    const hostKeys = [...machines.values()].flatMap((record) => Object.entries(record?.hostKeys ?? {}));
    const labels = labelsOf(previous.addons.map(({ urn }) => state[urn]));
    const bucket = bucketOf(previous);
    const kubeconfigs = outputs.get(kubeconfigsRecord)?.input as UserKubeconfig[] | undefined;
    return {
        name,
        masters,
        workers: withRole("worker"),
        loadBalancers: withRole("load-balancer"),
        etcdHosts: previous.hasEtcdHosts ? withRole("etcd") : masters,
        ...(bucket && { bucket }),
        ...(paused.size > 0 && {
            lacks: Object.fromEntries([...paused].map(([worker, { lacks }]) => [worker, lacks])),
        }),
        ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
        ...(hostKeys.length > 0 && { hostKeys: Object.fromEntries(hostKeys), machines: Object.fromEntries(machines) }),
        ...(key && { snapshotKey: ageKey(Buffer.from(key, "base64")).identity }),
        ...(kubeconfigs && { kubeconfigs }),
        ...(applied && { applied }),
        ...(newestConfig && { newestConfig }),
        ...(restoreRecordOf(previous)?.rehearsal && { isRehearsal: true }),
        ...(previous.isAdopted && { adopted: true }),
        ...([...hosts.keys()].some((host) => has(host, ["check-etcd"])) && {
            hasExternalEtcd: true,
        }),
    };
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

function bucketOf({ name, applied, s3SecretAccessKey: secretAccessKey }: PreviousCluster): Bucket | undefined {
    const s3 = snapshots.shape.s3.safeParse(applied?.config?.snapshots?.s3).data;
    return s3 && { ...s3, prefix: uploadPrefix(s3, name), secretAccessKey };
}

/** The order of resources in a state differs from run to run. */
function byName(one: HostInState, other: HostInState): number {
    return one.name.localeCompare(other.name, "en", { numeric: true });
}

/** Source of the output: pulumi-kubernetes, provider/pkg/provider/provider.go, checkpointObject */
function labelsOf(resources: StoredResource[]): [node: string, patch: LabelPatch][] {
    return resources
        .filter(({ type }) => type === "kubernetes:core/v1:NodePatch")
        .map(({ inputs, outputs }) => {
            const metadata = inputs?.metadata as { name: string };
            return [metadata.name, { fieldManager: String(outputs?.__fieldManager), metadata }];
        });
}
