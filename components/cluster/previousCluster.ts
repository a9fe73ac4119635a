import { type ClusterPlan, listedNames } from "../../config/clusterPlan";
import { activeWorkers } from "../../config/pools";
import type { NodeConfig } from "../../config/schema/cluster";
import { type EncryptionConfig, encryption } from "../../config/schema/encryption";
import { hostAndPortOf } from "../../config/schema/formats";
import type { Taint } from "../../config/schema/pool";
import type { NetworkPart } from "../addons/networkChange";
import type { AddonResource } from "../addons/ownership";
import type { BroughtKeys } from "../hostFiles/encryptionConfiguration";
import type { Role } from "../hostFiles/hostSettings";
import { maintainedVersion } from "../hostFiles/maintainCommand";
import type { MachineRecord } from "../machines/machineRecord";
import { formerAttempts } from "../migrations/4-attempts";
import { hasStoredDelete } from "../migrations/4-deletes";
import { migrated } from "../migrations/resources";
import type { Foundations, PauseRecord } from "../nodes/pauseRecord";
import { addonsType, adoptionType, clusterType, externalEtcdType, foundingType } from "../pulumi/clusterTypes";
import { revealed } from "../pulumi/markedSecrets";
import { roleOfComponent } from "../pulumi/nodeTypes";
import { stashType, stepTypes } from "../pulumi/pluginTypes";
import { type Kind, kinds } from "../pulumi/resourceNames";
import type { ResourceOutputs } from "../pulumi/state";
import { type ClusterStepName, storedArguments } from "../pulumi/steps";
import { parseUrn, type Urn } from "../pulumi/urn";
import type { Connection } from "../ssh/connection";
import type { SavedStep } from "../ssh/plannedSteps";
import type { Attempt } from "../state/hostRecord";
import { type HostRecord, recordName } from "../state/hostRecord";
import { type AppliedConfig, type ClusterRecord, recordIn } from "./clusterRecord";
import { storedRecords } from "./storedRecords";

/** A cluster as the last run has left it in the state. Names of resources lack that of the cluster: "m1-join". */
export interface PreviousCluster {
    /** In the state. It differs from the present one if this run renames the cluster. */
    name: string;
    id?: string;
    /** Undefined until a run has passed its checks. */
    record?: ClusterRecord;
    /** Whether its steps still have the deletes of an earlier format. */
    needsMigration: boolean;
    /** Those of its hosts and their steps, by their names. */
    records: Map<string, HostRecord>;
    /** Of `runner: command`, by the names of the steps. */
    attempts: Map<string, Attempt>;
    /** Those that have been prepared, by name. */
    hosts: Map<string, PreviousHost>;
    /** Names of the masters, workers and etcd members that have joined. */
    joined: Set<string>;
    /** Whether `kubeadm init` or the adoption has succeeded. */
    isInitialized: boolean;
    /** Whether the cluster has ever run, also if `recover` has dropped its steps since. */
    hasRun: boolean;
    /** Whether it is adopted, and no run with `adoption: managed` has got to its end. */
    isAdopted: boolean;
    /** Whether a run with `adoption: managed` has passed its checks. */
    isManaged: boolean;
    broughtKeys?: BroughtKeys;
    /** The last phase of `encryption` that has got to its end. */
    encryptionPhase?: EncryptionConfig;
    hasEncryptionKey: boolean;
    endpoint?: string;
    /** The configuration of the last run in which all masters have joined. */
    applied?: AppliedConfig;
    /** That of a run that removes nodes. It differs from `applied` if the run has stopped before they could leave. */
    newestConfig?: AppliedConfig;
    s3SecretAccessKey?: string;
    /** Whether it has an external etcd that this program manages. */
    hasEtcdHosts: boolean;
    /** By the name of the host. */
    machines: Map<string, MachineRecord>;
    /** By the name of a master or etcd host: the IDs of the resources that stand for its machine, by TYPE::NAME. */
    machineIds: Map<string, Record<string, string>>;
    /** Of the last run that has changed a host, and the number of the last such run that got to its end. */
    changes: ChangeRecord & { ended: number };
    /** By the name of the worker. */
    paused: Map<string, PauseRecord>;
    /** Of its steps, records and random keys, by their names. */
    outputs: Map<string, Record<string, unknown>>;
    /** The names of its records. */
    stashes: string[];
    /** The values of `upgrade.rollBackFrom` that have been used. */
    rollbacks: string[];
    rollbackAttempts: RollbackAttempts;
    taints?: TaintRecord;
    steps: StepInState[];
    /** The stdout of its commands, by their names. */
    reports: Map<string, string>;
    /** The objects or the release of its pod network. */
    network: NetworkPart[];
    addons: AddonResource[];
}

export interface PreviousHost {
    name: string;
    role: Role;
    /** host:port of its sshd. */
    address?: string;
    /** Of a node. */
    kubernetesVersion?: string;
}

/** Is saved before a run changes a host. */
export interface ChangeRecord {
    /** Counts those runs. */
    attempt: number;
    /** The hosts that are to leave. */
    leaving: string[];
    /**
     * The hosts that must work in the end, each with a fingerprint of its steps before the run. If that is the same afterwards, the
     * run has not got to the host. It is empty if an earlier run has.
     */
    hosts: Record<string, string>;
    /** The workers whose machines have changed, and that no rollout may count on until they are Ready. */
    takenOut?: string[];
    /** Digest of `allowLossOf`. A run with other names has work to do, even if no step runs. */
    consent?: string;
    /** Endpoint and CA phase of the last complete run. Every node has reached at least these. */
    from?: Foundations;
}

/** Is saved before a rollback changes a node. */
export interface RollbackAttempts {
    /** The version that the last rollback has begun to leave, until the stack has that or a newer one again. */
    begunFrom?: string;
    /** How often the stack has returned to such a version. */
    reverted: number;
}

export interface TaintRecord {
    /** As configured, by node. */
    wanted: Record<string, Taint[]>;
    /** "KEY:EFFECT" of those that the last change sets or removes, by node. */
    changed: Record<string, string[]>;
    /** The number of that change, and of the last one that all Nodes have got. */
    change: number;
    applied: number;
}

export interface StepInState extends SavedStep {
    name: string;
    type: string;
}

interface Resource extends Urn {
    urn: string;
    outputs: Record<string, unknown>;
}

/** The names of a stack's clusters. */
export function clustersIn(state: ResourceOutputs): string[] {
    return Object.keys(state)
        .map(parseUrn)
        .flatMap(({ type, name }) => (type === clusterType ? name : []));
}

/** The one reader of a cluster's state, for runs and for commands. @throws RunError if a newer version has written it */
export function previousCluster(state: ResourceOutputs, name: string): PreviousCluster {
    const { outputs, resources } = findCluster(state, name);
    const steps = resources.filter(({ type }) => stepTypes.includes(type));
    const commands = [...steps, ...resources.filter(({ type }) => type === "command:local:Command")];
    const stashes = new Map(resources.filter(({ type }) => type === stashType).map((one) => [one.name, one]));
    const keys = resources.filter(({ type }) => type === "random:index/randomBytes:RandomBytes");
    const stashed = (name: string): unknown => stashes.get(name)?.outputs.input;
    const taints = stashed("taints") as TaintRecord | undefined;
    const stepOf = (step: ClusterStepName): Resource | undefined => steps.find(({ name }) => name === step);
    const isInitialized = stepOf("first-master-found") !== undefined;
    const records = storedRecords(name, resources);
    // The steps of the whole cluster move to another master's record if the first one leaves.
    const attempts = new Map(
        [
            ...formerAttempts([...stashes.keys()].map((stash) => [stash, stashed(stash)])),
            ...[...records.values()].flatMap((record) => Object.entries(record.steps ?? {})),
        ].sort(([, one], [, other]) => one.number - other.number),
    );
    const changes = { attempt: 0, leaving: [], hosts: {}, ...(stashed("changes") as object) };
    return {
        name,
        id: resources.find((one) => one.name === "id")?.outputs.result as string | undefined,
        record: recordIn(outputs),
        needsMigration: steps.some(hasStoredDelete),
        records,
        attempts,
        ...hostsOf(steps, records, changes.leaving),
        isInitialized,
        // A refused first run leaves the id and the keys. But only a run that passes the checks gives the component outputs.
        hasRun: isInitialized || Object.keys(outputs).length > 0,
        isAdopted: resources.some(({ type }) => type === adoptionType),
        isManaged: stashed("managed") === true,
        broughtKeys: stashed("brought-encryption-keys") as BroughtKeys | undefined,
        encryptionPhase: phaseOf(stepOf("encryption")),
        hasEncryptionKey: resources.some(({ name }) => /^encryption-key(-\d+)?$/.test(name)),
        endpoint: outputs.endpoint as string | undefined,
        applied: outputs.applied as AppliedConfig | undefined,
        newestConfig: resources.find(({ type }) => type === foundingType)?.outputs.newestConfig as
            | AppliedConfig
            | undefined,
        s3SecretAccessKey: outputs.s3SecretAccessKey as string | undefined,
        hasEtcdHosts: resources.some(({ type }) => type === externalEtcdType),
        machines: recordsOf(resources, "machine"),
        machineIds: recordsOf(resources, "machine-ids"),
        changes: { ...changes, ended: Number(stashed("changes-ended") ?? 0) },
        paused: new Map(
            [...stashes.keys()]
                .filter((name) => name.endsWith("-paused"))
                .map((name) => [name.replace(/-paused$/, ""), revealed(stashed(name)) as PauseRecord]),
        ),
        outputs: new Map([...steps, ...stashes.values(), ...keys].map((one) => [one.name, one.outputs])),
        stashes: [...stashes.keys()],
        rollbacks: (stashed("rollbacks") as string | undefined)?.split(" ") ?? [],
        rollbackAttempts: (stashed("rollback-attempts") as RollbackAttempts | undefined) ?? { reverted: 0 },
        taints: taints && { ...taints, applied: Number(stashed("taints-applied") ?? 0) },
        steps: steps.map(({ type, name, outputs }) => ({ type, name, outputs, attempt: attempts.get(name)?.number })),
        reports: new Map(commands.map(({ name, outputs }) => [name, String(outputs.stdout ?? "")])),
        network: networkOf(resources),
        addons: resources
            .filter(({ types }) => types.includes(addonsType))
            .map((one) => ({ ...one, name: one.name.replace(/^addons-/, "") })),
    };
}

export function joinedMasters({ hosts, joined }: PreviousCluster): PreviousHost[] {
    return [...hosts.values()].filter(({ name, role }) => role === "master" && joined.has(name));
}

/** The names of the nodes that join in this run, and of those that have joined in a run that did not get to its end. */
export function addedNodes(plan: ClusterPlan, { applied, joined }: PreviousCluster): string[] {
    const former = applied && [
        ...applied.config.masters.slice(0, applied.masterCount),
        ...(applied.config.workers ?? []),
    ];
    const listed = former?.map(({ name }) => name);
    return [...plan.masters, ...activeWorkers(plan)]
        .map(({ name }) => name)
        .filter((name) => !joined.has(name) || (listed && !listed.includes(name)));
}

/** The hosts that have joined or are load balancers, and are no longer in the configuration. */
export function leavingHosts(plan: ClusterPlan, { hosts, joined }: PreviousCluster): PreviousHost[] {
    const listed = listedNames(plan);
    return [...hosts.values()].filter(
        ({ name, role }) => (role === "load-balancer" || joined.has(name)) && !listed.has(name),
    );
}

/** The masters and workers among the hosts that leave. */
export function leavingNodes(plan: ClusterPlan, previous: PreviousCluster): PreviousHost[] {
    return leavingHosts(plan, previous).filter(({ role }) => role === "master" || role === "worker");
}

/** The nodes that have joined, and have another version of Kubernetes than the configured one. */
export function outdatedNodes(
    { kubernetesVersion: version, masters, workers }: ClusterPlan,
    { hosts, joined }: PreviousCluster,
): NodeConfig[] {
    return [...masters, ...activeWorkers({ workers })].filter(
        ({ name }) => joined.has(name) && (hosts.get(name)?.kubernetesVersion ?? version) !== version,
    );
}

/**
 * Finds the hosts by their first steps. A later one can be mistaken: "w2-check-join" is no join of "w2-check".
 * @param leaving Pulumi deletes their steps first. So one whose removal has failed has only its record
 */
function hostsOf(
    steps: Resource[],
    records: Map<string, HostRecord>,
    leaving: string[],
): Pick<PreviousCluster, "hosts" | "joined"> {
    const byName = new Map(steps.map((step) => [step.name, step]));
    const firstStep = new RegExp(`^(.+)-(${kinds.first.join("|")})$`);
    const prepared = new Map(
        steps.flatMap(({ name, types }) => {
            const host = firstStep.exec(name)?.[1];
            return host ? [[host, roleOfComponent(types.at(-2)) ?? "worker"] as const] : [];
        }),
    );
    const stuck = leaving
        .flatMap((host) => (!prepared.has(host) && records.get(recordName({ host }))) || [])
        .filter(({ lost }) => !lost);
    const hosts = [...prepared, ...stuck.map(({ host, role }) => [host, role] as const)].map(
        ([name, role]): PreviousHost => {
            const to = records.get(recordName({ host: name }))?.login?.connection as Connection | undefined;
            const kubernetesVersion = maintainedVersion(String(byName.get(`${name}-node`)?.outputs.update));
            return { name, role, address: to && hostAndPortOf(to.host, to.port ?? 22), kubernetesVersion };
        },
    );
    const joined = [
        ...[...prepared.keys()].filter((name) => kinds.joins.some((kind) => byName.has(`${name}-${kind}`))),
        ...stuck.filter(({ role }) => role !== "load-balancer").map(({ host }) => host),
    ];
    return { hosts: new Map(hosts.map((host) => [host.name, host])), joined: new Set(joined) };
}

/** The reverse of `encryptAgain`. */
function phaseOf(step: Resource | undefined): EncryptionConfig | undefined {
    const [phase, ...resources] = storedArguments("encryption", String(revealed(step?.outputs.update)));
    if (!phase) {
        return undefined;
    }
    const [generation, rotate] = phase.split("-");
    return encryption.parse({ resources, generation: Number(generation), rotate });
}

/** By the name of the host. */
function recordsOf<Value>(resources: Resource[], kind: Kind): Map<string, Value> {
    const records = resources.filter(({ type, name }) => type === stashType && name.endsWith(`-${kind}`));
    return new Map(records.map(({ name, outputs }) => [name.slice(0, -kind.length - 1), outputs.input as Value]));
}

function networkOf(resources: Resource[]): NetworkPart[] {
    const network = /^addons-network(-|$)/;
    return resources
        .filter(({ type, name }) => /^kubernetes:.*(?<!Patch)$/.test(type) && network.test(name))
        .map(({ type, name, outputs }) => ({ type, name: name.replace(network, ""), outputs }));
}

/** Also holds for the run that continues an interrupted one, in which some new masters have joined. */
export function replacesAllMasters(plan: ClusterPlan, previous: PreviousCluster): boolean {
    const { applied } = previous;
    const former = applied?.config.masters.slice(0, applied.masterCount) ?? joinedMasters(previous);
    return (
        leavingNodes(plan, previous).some(({ role }) => role === "master") &&
        !former.some(({ name }) => plan.masters.some((master) => master.name === name))
    );
}

/**
 * The outputs of a cluster's component, and the resources below it. The engine does not return parents, so names decide: a
 * resource belongs to the cluster with the longest name that fits.
 */
function findCluster(state: ResourceOutputs, own: string): { outputs: Resource["outputs"]; resources: Resource[] } {
    const all = Object.entries(state)
        .map(([urn, resource]) => ({ ...parseUrn(migrated({ urn }).urn), urn, outputs: resource?.outputs ?? {} }))
        .filter(({ types }) => types.includes(clusterType));
    const clusters = all.filter(({ type }) => type === clusterType);
    const longer = clusters.filter(({ name }) => name.length > own.length);
    return {
        outputs: clusters.find(({ name }) => name === own)?.outputs ?? {},
        resources: all
            .filter(({ name }) => name.startsWith(`${own}-`))
            .filter(({ name }) => !longer.some((other) => name.startsWith(`${other.name}-`)))
            .map((resource) => ({ ...resource, name: resource.name.slice(own.length + 1) })),
    };
}
