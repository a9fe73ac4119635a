import type { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { type KeptSettings, keptSettings } from "../../config/newClusterDefaults";
import { Addons, type AddonsArgs } from "../addons/addons";
import { ExternalEtcd } from "../etcd/externalEtcd";
import { storeSnapshots } from "../etcd/snapshotStore";
import { warnOfNewHosts } from "../hostReport/newHostWarnings";
import type { LoadBalancer } from "../loadBalancer/loadBalancer";
import { LoadBalancers } from "../loadBalancer/loadBalancers";
import { keyedByName } from "../nodes/byName";
import type { ClusterContext } from "../nodes/clusterContext";
import { upgradeContainerd } from "../nodes/containerdUpgrade";
import { JoiningMaster } from "../nodes/joiningMaster";
import { forgettingFormer } from "../nodes/lostHost";
import type { Rollout } from "../nodes/rollout";
import { Worker } from "../nodes/worker";
import type { Ends } from "../pki/certificateWarnings";
import { lastRecovered } from "../pki/recovered";
import { silenceClosedChannel } from "../pulumi/closedChannel";
import { clusterType } from "../pulumi/clusterTypes";
import { keepSecretsOutOfDebugLog } from "../pulumi/debugLog";
import { failWithAnyResource } from "../pulumi/failedResources";
import { followRename } from "../pulumi/followRename";
import { hideFields } from "../pulumi/hideFields";
import { allowLateHandlers } from "../pulumi/lateRejections";
import { isMocked, withMockOutputs } from "../pulumi/mocks";
import { correctSdkFrames } from "../pulumi/sdkFrames";
import { factsForPlan, type KubeadmClusterArgs, readInputs } from "./clusterInputs";
import { endRun, recordedOutputs, runningVersion, watchCertificates } from "./clusterOutputs";
import { type DeletionGuardArgs, guardDeletion } from "./deletionGuard";
import { FirstMaster } from "./firstMaster";
import { knownAddresses, type LateClusterArgs } from "./lateAddresses";
import { type MaintenanceRoundArgs, maintainHosts } from "./maintenanceRound";
import { type ControlPlane, joinMasters, joinWorkers } from "./nodeOrder";
import { reportProgress } from "./progress";
import type { Recovery } from "./recovery";
import { createSharedResources } from "./sharedResources";
import type { CheckedState } from "./stateCheck";
import { checkState } from "./stateCheck";
import { backendsOf } from "./summary";
import { rollOutTaints } from "./taintRollout";
import { upgradeOrder } from "./upgradeOrder";

// On loading, because a program may fail before it constructs a cluster.
correctSdkFrames();
allowLateHandlers();
failWithAnyResource();

export type { KubeadmClusterArgs };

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
    /** The order in which an upgrade reaches the nodes, as a sentence. */
    readonly upgradeOrder: string;
    /** host:port of each master's API server: what a user-provided load balancer must forward to. */
    readonly backends: string[];
    /** Settings that the next `pulumi up` keeps if the configuration does not have them. */
    readonly kept: KeptSettings;
    /** The administrator's kubeconfig, a secret. */
    readonly kubeconfig: pulumi.Output<string>;
    /** Kubeconfig for people who log in with kubelogin. It contains no secret. Only with `oidc`. */
    readonly oidcKubeconfig?: pulumi.Output<string>;
    /** Runs `kubeadm init` on one of `masters`. */
    readonly firstMaster: FirstMaster;
    /** By the host's name. A resource that depends on a node is created after it has joined, and deleted before it leaves. */
    readonly masters: Record<string, JoiningMaster>;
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
        const { known, unknown } = await knownAddresses(args);
        const cluster = new KubeadmCluster(name, { recovered: await lastRecovered(name), ...known, unknown }, opts);
        if (unknown.length > 0) {
            const words = "are not known yet. This preview shows stand-ins, and cannot check them";
            pulumi.log.info(`${unknown.join(", ")} ${words}`, cluster);
        }
        return cluster;
    }

    constructor(name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
        keepSecretsOutOfDebugLog();
        silenceClosedChannel();
        failWithAnyResource();
        const inputs = readInputs(name, args);
        const resources: pulumi.Resource[] = [];
        super(clusterType, name, factsForPlan(inputs), withTransformations(opts, resources, inputs.recovery));
        const { plan } = inputs;
        const child = { parent: this };
        for (const warning of inputs.warnings) {
            pulumi.log.warn(warning, this);
        }

        // The cluster's id and its PKI.
        const firstMaster = new FirstMaster(name, plan, child);
        const checked = checkState(this, { ...inputs, firstMaster, resources });
        const { kubeconfig, adoption, guard, ...context } = createSharedResources(inputs, firstMaster, checked, this);
        const masters = plan.masters.map((host) => new JoiningMaster({ ...context, host }, firstMaster.record, child));

        // The load balancers, and an external etcd.
        const first = firstMaster.backEndOf(masters);
        const loadBalancers = new LoadBalancers({ ...context, first, after: adoption?.inspected }, child);
        const isExternal = plan.etcd.topology === "external";
        const etcd = isExternal ? new ExternalEtcd(`${name}-etcd`, { ...context, masters }, child) : undefined;
        const etcdClients = plan.etcd.topology === "stacked" ? [] : masters;
        const etcdReached = etcdClients.map((master) => master.checkEtcd(etcd?.ready ?? []));

        // The first master initializes the cluster, once in its life. The others join it.
        const initialized = firstMaster.run({ ...context, masters, after: [...etcdReached, ...loadBalancers.ready] });
        const compared = guard.beforeChanges(initialized);
        const controlPlane = joinMasters({ ...context, masters, initialized, compared, loadBalancers }, child);
        const balanced = loadBalancers.setBackEnds(masters, controlPlane.joined.all);
        etcd?.publishEndpoints(masters, controlPlane.joined);
        const members = etcd?.hosts ?? controlPlane.joined.map(({ host }, joined) => ({ host, joined }));
        storeSnapshots({ ...context, members, secretAccessKey: inputs.s3SecretAccessKey }, child);

        // The workers.
        const byMaster = { ...context, on: controlPlane.on, after: [controlPlane.granted] };
        const workers = plan.workers.map(
            (host) => new Worker({ ...context, host, forgetFormer: forgettingFormer(host.name, byMaster) }, child),
        );
        const joined = joinWorkers(workers, controlPlane, plan).and(controlPlane.joined);
        if (plan.adopted && plan.upgradesContainerd) {
            const adopted = masters.filter(({ config }) => config.adopt);
            upgradeContainerd(adopted, workers, [...joined.all, ...balanced]);
        }
        const nodeSteps = [...resources];
        const tainted = checked.then(({ previous }) => rollOutTaints(context, previous, nodeSteps, this));

        // The add-ons.
        const addons = { ...inputs, ...context, kubeconfig, checked, ...stepsBeforeAddons(controlPlane, joined) };
        this.addons = new Addons(`${name}-addons`, addons, child);

        const components = [...masters, ...workers, ...loadBalancers.all, ...(etcd?.members ?? [])];
        const counted = { prepared: joined.map(({ prepared }) => prepared), joined: joined.all };
        reportProgress(this, name, counted, inputs.runnerName === "plugin" ? undefined : async () => []);
        warnOfNewHosts(components, plan, checked);
        this.finish({ ...inputs, ...context, checked, components, on: controlPlane.on.host }, resources);
        const all = Promise.all([[...resources], tainted, this.addons.objectResources()]).then((lists) => lists.flat());
        all.catch(() => {}); // the outputs report it, but may begin to wait for it later
        const { accepted, settled } = endRun({ ...context, resources: all }, controlPlane, checked, this, tainted);

        this.firstMaster = firstMaster;
        this.masters = keyedByName(masters);
        this.workers = keyedByName(workers);
        this.loadBalancers = keyedByName(loadBalancers.all);
        this.externalEtcd = etcd;
        [firstMaster, ...masters, ...workers, ...loadBalancers.all, ...(etcd ? [etcd] : [])].forEach(hideFields);
        this.endpoint = plan.endpoint;
        this.backends = backendsOf(plan);
        this.kubeconfig = kubeconfig;
        this.oidcKubeconfig = context.pki.oidcKubeconfig();
        this.certificatesEnd = watchCertificates(context, controlPlane, etcd, this);
        this.kubernetesVersion = runningVersion(controlPlane, plan, settled);
        this.upgradeOrder = upgradeOrder(plan);
        this.kept = keptSettings(plan);
        this.registerOutputs({ endpoint: plan.endpoint, kubeconfig, ...recordedOutputs(inputs, accepted) });
    }

    /**
     * Provider for resources in the cluster, such as a Helm chart. Give them `dependsOn: cluster` as well: then they are
     * created after all nodes have joined, and deleted before the first one leaves.
     */
    get provider(): Provider {
        return this.addons.provider;
    }

    /** Registers what waits for all other resources: patches, the end of a recovery, and the guard against deletion. */
    private finish({ checked, recovery, ...args }: FinishArgs, resources: pulumi.Resource[]): void {
        const { maintenance, protect } = args.plan;
        const allSoFar = (): pulumi.Input<pulumi.Resource>[] => [
            ...resources,
            ...this.addons.podNetwork,
            ...this.addons.listed,
        ];
        if (maintenance) {
            const recovered = recovery?.isPending ? recovery.facts.rounds : undefined;
            const progress = checked.then(({ previous: { reports } }) => ({ reports, recovered }));
            maintainHosts({ ...args, maintenance, progress, after: allSoFar() }, this);
        }
        recovery?.record(this, allSoFar());
        guardDeletion({ ...args, resources: allSoFar(), protect }, { parent: this });
    }
}

interface FinishArgs extends ClusterContext, Pick<MaintenanceRoundArgs, "components">, Pick<DeletionGuardArgs, "on"> {
    checked: Promise<CheckedState>;
    recovery?: Recovery;
}

function stepsBeforeAddons(
    { initialized, granted, masters, reconciled }: ControlPlane,
    joins: Rollout<Worker | JoiningMaster>,
): Omit<AddonsArgs, "plan" | "kubeconfig" | "wholeCluster"> {
    return {
        initialized,
        granted,
        prepared: masters.map(({ prepared }) => prepared),
        reconciled: reconciled.all,
        nodes: joins.map(({ config }, joined) => ({ ...config, joined })),
    };
}

function withTransformations(
    opts: pulumi.ComponentResourceOptions | undefined,
    resources: pulumi.Resource[],
    recovery?: Recovery,
): pulumi.ComponentResourceOptions {
    const transformations = [...(opts?.transformations ?? []), followRename, collectInto(resources)];
    if (recovery) {
        transformations.push(recovery.takeOverAddons);
    }
    if (isMocked()) {
        transformations.push(withMockOutputs);
    }
    return { ...opts, transformations };
}

/** Adds each resource below a component to the list, except for other components. */
function collectInto(resources: pulumi.Resource[]): pulumi.ResourceTransformation {
    return ({ resource }) => {
        if (resource instanceof pulumi.CustomResource) {
            resources.push(resource);
        }
        return undefined;
    };
}
