import type { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import type { Protections } from "../../config/safeDefaults";
import { grantAccess, grantAdminGroups } from "../addons/access";
import type { Addons } from "../addons/addons";
import { publishCaBundle } from "../addons/caBundle";
import { updateKubeadmAddons } from "../addons/kubeadmAddons";
import type { ExternalEtcd } from "../etcd/externalEtcd";
import { stackedQuota } from "../hostFiles/etcdQuota";
import { type PreparedHost, warnOfNewHosts } from "../hostReport/newHostWarnings";
import type { LoadBalancer } from "../loadBalancer/loadBalancer";
import { LoadBalancers } from "../loadBalancer/loadBalancers";
import { byName, keyedByName } from "../nodes/byName";
import type { ClusterStepArgs } from "../nodes/clusterContext";
import { JoiningMaster } from "../nodes/joiningMaster";
import { removeLostNodes, removeRevokedAgain } from "../nodes/lostHost";
import type { Worker } from "../nodes/worker";
import type { Ends } from "../pki/certificateWarnings";
import { lastRecovered } from "../pki/recovered";
import { Bookkeeping } from "../pulumi/bookkeeping";
import { clusterType } from "../pulumi/clusterTypes";
import { expectCluster } from "../pulumi/earlyEnd";
import { followRename } from "../pulumi/followRename";
import { hideField, hideFields, hideParent } from "../pulumi/hideFields";
import { allowLateHandlers } from "../pulumi/lateRejections";
import { isMocked, withMockOutputs } from "../pulumi/mocks";
import { patchSdk } from "../pulumi/patchSdk";
import { correctSdkFrames } from "../pulumi/sdkFrames";
import { requireResourceFields, requireSharedEngine } from "../pulumi/sdkParts";
import { AdoptionGuard } from "./checks/adoptionGuard";
import { checkAgainstState } from "./checks/againstState";
import { backendsOf } from "./checks/summary";
import { type ClusterInputs, factsForPlan, type KubeadmClusterArgs, readInputs } from "./clusterInputs";
import {
    acceptedRecord,
    type LastWork,
    type MasterSteps,
    recordedOutputs,
    runningVersion,
    watchCertificates,
} from "./clusterOutputs";
import { encryptAgain, joinsBeforeEncryption } from "./encryptionRollout";
import { FirstMaster } from "./firstMaster";
import { knownAddresses, type LateClusterArgs } from "./lateAddresses";
import { installAddons } from "./phases/addons";
import { drainConfiguredNodes, setBackEnds } from "./phases/backEnds";
import { clearDrains, recordChanges, uncordonAbandonedDrains } from "./phases/changes";
import { waitForChangedHosts } from "./phases/checkLast";
import { upgradeAdoptedContainerd } from "./phases/containerd";
import { guardDeletion } from "./phases/deletionGuard";
import { checkEtcd, configureSnapshotStore, createExternalEtcd } from "./phases/etcd";
import { allowTrafficToNewMasters } from "./phases/externalTraffic";
import { leave } from "./phases/leave";
import { checkLocalVolumes } from "./phases/localVolumes";
import { requireReachableHosts } from "./phases/lookFirst";
import { patchHosts } from "./phases/maintenanceRound";
import { afterAllMasters, joinMasters, stageMasters, updateMasters } from "./phases/masters";
import { asWorker, keepPausedWorkers, type PausedWorker } from "./phases/pausedWorkers";
import { drainLeavingNodes } from "./phases/removal";
import { adviseAfterRollback, Rollback, recordRollbacks } from "./phases/rollback";
import { createSharedResources, type SharedResources } from "./phases/sharedResources";
import { snapshotOnNewMaster } from "./phases/snapshot";
import { changeTaints } from "./phases/taints";
import { Tasks } from "./phases/tasks";
import { joinWorkers, prepareWorkers, updateWorkers } from "./phases/workers";
import type { Recovery } from "./recovery";
import { Run } from "./run";

// On loading, because a program may fail before it constructs a cluster.
correctSdkFrames();
allowLateHandlers();
patchSdk();

export type { KubeadmClusterArgs };

type Steps = pulumi.Input<pulumi.Resource>[];

/**
 * The order of every run. A line waits for the steps that it is given, and changes only what differs from the last run. The steps
 * are in components/pulumi/steps.ts. After a node's update or patch, the next one also waits for its workloads and `upgrade.after`.
 */
function startRun(inputs: ClusterInputs, cluster: pulumi.Resource, resources: pulumi.Resource[]): ClusterParts {
    const { name, plan, recovery } = inputs;
    const child = { parent: cluster };

    // Refuse a harmful run. Make the cluster's id and its PKI.
    const firstMaster = new FirstMaster(name, plan, child);
    const run = new Run(inputs, cluster, resources, firstMaster, checkAgainstState, leave);
    const adoptionGuard = new AdoptionGuard(run);
    const changes = recordChanges(run);
    const shared = createSharedResources(run, changes.waits, adoptionGuard.beforeSteps());
    const tasks = new Tasks(run, changes);

    tasks.beforeSteps(requireReachableHosts, uncordonAbandonedDrains);

    // Prepare the hosts, all at once. One master initializes the cluster, once in its life.
    const masters = plan.masters.map((host) => new JoiningMaster({ ...shared, host }, firstMaster.record, child));
    const first = firstMaster.backEndOf(masters);
    const balancers = new LoadBalancers({ ...shared, first, after: shared.inspected }, child);
    const etcd = createExternalEtcd(shared, masters, child);
    const etcdReached = checkEtcd(plan, masters, etcd);
    const initialized = firstMaster.run({ ...shared, masters, after: [...etcdReached, ...balancers.ready] });
    const [on] = byName(masters); // runs the steps that change the whole cluster
    const onMasterAfter = (after: Steps): ClusterStepArgs => ({ ...shared, on, after });

    // Remove lost nodes. Update the running masters, one at a time. Then new ones join.
    const compared = adoptionGuard.beforeChanges(initialized);
    const lost = removeLostNodes({ ...shared, by: masters[0], after: [initialized] }, child);
    const forgotten = lost.map((node) => node.forgotten);
    const staged = stageMasters(shared, masters, [...compared, ...forgotten]); // `upgrade.before` follows
    const writable = stackedQuota(plan) ? staged.all : []; // a full etcd gets its higher quota there
    const granted = grantAccess(onMasterAfter([initialized, ...compared, ...writable]), child);
    const rollback = new Rollback(run, shared, changes, initialized); // it updates the masters last
    const beforeUpdates = [granted, ...balancers.ready, ...forgotten];
    const updated = updateMasters(run, shared, initialized, staged, [...beforeUpdates, ...rollback.beforeMasters]);
    removeRevokedAgain(lost, updated.all);
    const joined = joinMasters(masters, [initialized, ...forgotten, ...updated.all]);
    grantAdminGroups(onMasterAfter([joined.on(on), ...updated.all]), granted, child);
    etcd?.publishEndpoints(masters, joined);
    configureSnapshotStore(run, etcd, joined, shared.snapshotKeys);
    encryptAgain(onMasterAfter([...joinsBeforeEncryption(run, joined.all, joined.on(on)), ...updated.all]), child);

    // Workers are prepared from the start, unless they have a new disk. Update the running ones in batches, while new ones join.
    const workers = prepareWorkers(shared, { forNewDisks: onMasterAfter([granted]) }, child);
    const prepared = workers.map((worker) => worker.prepared);
    const beforeAddons = rollback.afterMasters([joined.on(on), ...updated.all]);
    const dnsAndProxy = updateKubeadmAddons(onMasterAfter(beforeAddons), prepared, child);
    publishCaBundle(onMasterAfter([joined.on(on), ...updated.all, ...dnsAndProxy]));
    const mastersReady = afterAllMasters(run, shared, updated, child);
    const beforeWorkers = [granted, ...balancers.ready, ...dnsAndProxy];
    const afterMasters = [...beforeWorkers, ...rollback.afterMasters([mastersReady])];
    const updatedWorkers = updateWorkers(run, changes, workers, initialized, afterMasters, rollback);
    rollback.start({
        on: on.config.name,
        staged: [...staged.all, ...prepared, ...beforeUpdates],
        beforeMasters: [...dnsAndProxy, ...updatedWorkers.all],
    });
    const paused = keepPausedWorkers(run, shared, [initialized, ...beforeWorkers, mastersReady]);
    const allJoined = joinWorkers(workers, [initialized, ...forgotten, mastersReady, granted]).and(joined);
    const balanced = setBackEnds(plan, balancers, masters, allJoined);
    drainConfiguredNodes(plan, allJoined, balanced);
    upgradeAdoptedContainerd(plan, masters, workers, [...allJoined.all, ...balanced]);
    const tainted = changeTaints(run, run.resourcesSoFar());
    // Each add-on as soon as it can.
    const { addons, networkWorks } = installAddons(run, shared, { initialized, granted, updated, allJoined, paused });

    // Each of these waits for all steps and add-ons above it.
    const allAbove = (): Steps => [...run.resourcesSoFar(), ...addons.podNetwork, networkWorks, ...addons.listed];
    const hosts = [...masters, ...workers, ...balancers.all, ...(etcd?.members ?? [])];
    patchHosts(run, shared, hosts, allAbove());
    recovery?.record(cluster, allAbove());
    guardDeletion(onMasterAfter([...allAbove(), ...paused]), shared, child);

    tasks.afterSteps(clearDrains, allowTrafficToNewMasters, waitForChangedHosts, adviseAfterRollback);
    tasks.beforeDeletes(checkLocalVolumes, drainLeavingNodes, snapshotOnNewMaster);
    // Then Pulumi deletes the records of the hosts that go, and `leave` removes them: nodes before etcd members and load balancers.

    const everything = [run.resourcesSoFar(), tainted, addons.objectResources(), recordRollbacks(run, updated.all)];
    const finished = tasks.finishAfter(everything);
    const components = { masters, workers, paused, balancers, etcd, addons, hosts };
    return { run, shared, ...components, updated, joined, tainted, finished };
}

/** What the component's properties and outputs come from. */
interface ClusterParts extends MasterSteps, LastWork {
    run: Run;
    shared: SharedResources;
    workers: Worker[];
    paused: PausedWorker[];
    balancers: LoadBalancers;
    etcd?: ExternalEtcd;
    addons: Addons;
    hosts: PreparedHost[];
}

/**
 * A highly available kubeadm cluster on hosts that are reached over SSH. The cluster consists of the configured hosts:
 * add hosts to grow it, remove hosts to shrink it. An unchanged configuration changes nothing.
 * @throws ConfigError with all mistakes of the configuration, before anything is registered
 */
export class KubeadmCluster extends pulumi.ComponentResource {
    /** host:port of the API servers. */
    readonly endpoint: string;
    /** Earliest expiry of the certificates on each master, and on each member of an external etcd: RFC 3339. */
    readonly certificatesEnd: pulumi.Output<Ends>;
    /** The newest Kubernetes version on the masters, "1.36.3": before an upgrade, older than the configured one. */
    readonly kubernetesVersion: pulumi.Output<string>;
    /** host:port of each master's API server: what a user-provided load balancer must forward to. */
    readonly backends: string[];
    /** `audit` and `encryption` as this run applies them, with their defaults. */
    readonly protections: Protections;
    /** The administrator's kubeconfig, a secret. */
    readonly kubeconfig: pulumi.Output<string>;
    /** Kubeconfig for people who log in with kubelogin. It contains no secret. Only with `oidc`. */
    readonly oidcKubeconfig?: pulumi.Output<string>;
    /** Runs `kubeadm init` on one of `masters`. */
    readonly firstMaster: FirstMaster;
    /** By the host's name. A resource that depends on a node is created after it has joined, and deleted before it leaves. */
    readonly masters: Record<string, JoiningMaster>;
    /** Like `masters`. A worker with `paused: true` serves only for `dependsOn`: its `host` and `prepared` are undefined. */
    readonly workers: Record<string, Worker>;
    readonly loadBalancers: Record<string, LoadBalancer>;
    /** Only with `etcd.topology: external`. */
    readonly externalEtcd?: ExternalEtcd;
    private readonly addons: Addons;

    /**
     * Creates a cluster on machines of the same program: addresses and host keys may be Outputs. A node leaves before its
     * machine is deleted.
     */
    static async create(
        name: string,
        args: LateClusterArgs,
        opts?: pulumi.ComponentResourceOptions,
    ): Promise<KubeadmCluster> {
        guardProgram(name, args, opts);
        const { known, unknown } = await knownAddresses(args);
        const cluster = new KubeadmCluster(name, { recovered: await lastRecovered(name), ...known, unknown }, opts);
        if (unknown.length > 0) {
            const words = "are not known yet. This preview shows stand-ins, and cannot check them";
            pulumi.log.info(`${unknown.join(", ")} ${words}`, cluster);
        }
        return cluster;
    }

    constructor(name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
        guardProgram(name, args, opts);
        const inputs = readInputs(name, args, opts);
        const resources: pulumi.Resource[] = [];
        super(
            clusterType,
            name,
            factsForPlan(inputs),
            pulumi.mergeOptions(withTransformations(opts, resources, inputs.recovery), inputs.migration.options),
        );
        requireResourceFields(this, opts?.parent);
        for (const warning of inputs.warnings) {
            pulumi.log.warn(warning, this);
        }
        const parts = startRun(inputs, this, resources);
        const { run, shared, masters, workers, paused, balancers, etcd } = parts;
        const { plan, firstMaster } = run;
        warnOfNewHosts(parts.hosts, plan, run.checked);

        this.firstMaster = firstMaster;
        this.masters = keyedByName(masters);
        this.workers = keyedByName([...workers, ...paused.map(asWorker)]);
        this.loadBalancers = keyedByName(balancers.all);
        this.externalEtcd = etcd;
        this.addons = parts.addons;
        hideField(this, "addons");
        [firstMaster, ...parts.hosts, ...paused, ...(etcd ? [etcd] : [])].forEach(hideFields);

        const accepted = acceptedRecord(run, parts);
        this.endpoint = plan.endpoint;
        this.backends = backendsOf(plan);
        this.kubeconfig = shared.kubeconfig;
        this.oidcKubeconfig = shared.pki.oidcKubeconfig();
        this.certificatesEnd = watchCertificates(shared, parts, etcd, this);
        this.kubernetesVersion = runningVersion(
            parts,
            plan,
            accepted.apply(() => parts.finished),
        );
        this.protections = { audit: plan.audit, encryption: plan.encryption };
        this.registerOutputs({
            endpoint: plan.endpoint,
            kubeconfig: this.kubeconfig,
            ...recordedOutputs(run, accepted),
        });
    }

    /**
     * Provider for resources in the cluster, such as a Helm chart. Give them `dependsOn: cluster` as well: then they are
     * created after all nodes have joined, and deleted before the first one leaves.
     */
    get provider(): Provider {
        return this.addons.provider;
    }
}

/** Makes the program fail, and delete nothing, unless this cluster is completed. */
function guardProgram(name: string, args: object, opts: pulumi.ComponentResourceOptions | undefined): void {
    requireSharedEngine();
    patchSdk();
    expectCluster(name, args, opts);
}

function withTransformations(
    opts: pulumi.ComponentResourceOptions | undefined,
    resources: pulumi.Resource[],
    recovery?: Recovery,
): pulumi.ComponentResourceOptions {
    const transformations = [...(opts?.transformations ?? []), followRename, hideParent, collectInto(resources)];
    if (recovery) {
        transformations.push(recovery.takeOverAddons);
    }
    if (isMocked()) {
        transformations.push(withMockOutputs);
    }
    return { ...opts, transformations };
}

/** Adds each resource below a component to the list, except for other components and for bookkeeping. */
function collectInto(resources: pulumi.Resource[]): pulumi.ResourceTransformation {
    return ({ resource }) => {
        if (resource instanceof pulumi.CustomResource && !(resource instanceof Bookkeeping)) {
            resources.push(resource);
        }
        return undefined;
    };
}
