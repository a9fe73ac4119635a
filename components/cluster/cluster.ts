import type { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { type ClusterPlan, planCluster } from "../../config/clusterPlan";
import { type KeptSettings, keptSettings } from "../../config/newClusterDefaults";
import type { ClusterConfig } from "../../config/schema/cluster";
import type { SshSecrets } from "../../config/sshSecrets";
import { newest } from "../../config/upgradePolicy";
import { rememberedSecrets } from "../../config/validation/secrets";
import { grantAccess } from "../addons/access";
import { Addons } from "../addons/addons";
import { publishCaBundle } from "../addons/caBundle";
import { updateKubeadmAddons } from "../addons/kubeadmAddons";
import { addonManifests } from "../addons/loadManifest";
import { networkManifest } from "../addons/networkManifest";
import { ExternalEtcd } from "../etcd/externalEtcd";
import { requireSecretAccessKey, storeSnapshots } from "../etcd/snapshotStore";
import { loggingRequests } from "../hostFiles/auditPolicy";
import { authenticating } from "../hostFiles/authentication";
import { stackedQuota } from "../hostFiles/etcdQuota";
import { maintainedVersion } from "../hostFiles/maintainCommand";
import { apiServerAddress } from "../hostFiles/nginxConfiguration";
import { refusingRevokedNodes } from "../hostFiles/revocation";
import { warnOfNewHosts } from "../hostReport/newHostWarnings";
import type { LoadBalancer } from "../loadBalancer/loadBalancer";
import { LoadBalancers } from "../loadBalancer/loadBalancers";
import { byName, keyedByName } from "../nodes/byName";
import { upgradeContainerd } from "../nodes/containerdUpgrade";
import { watchHosts } from "../nodes/hostStates";
import { certificatesEnd, JoiningMaster, reversedUpgrade } from "../nodes/joiningMaster";
import { removeLostNodes } from "../nodes/lostHost";
import { allAtOnce, inBatches, oneAtATime } from "../nodes/rollout";
import { UpgradeGates } from "../nodes/upgradeGates";
import { Worker } from "../nodes/worker";
import { certificateWarnings, type Ends, lastingCertificateWarnings } from "../pki/certificateWarnings";
import { encryptionKeys } from "../pki/encryptionKeys";
import { requireEtcdClientKey } from "../pki/etcdClient";
import { Pki } from "../pki/pki";
import type { RecoveredValues } from "../pki/recovered";
import { clusterType } from "../pulumi/clusterTypes";
import { keepSecretsOutOfDebugLog } from "../pulumi/debugLog";
import { throwWithFixedMessage } from "../pulumi/fixedMessage";
import { followRename } from "../pulumi/followRename";
import { hideFields } from "../pulumi/hideFields";
import { secretIfAny } from "../pulumi/keepSecret";
import { allowLateHandlers } from "../pulumi/lateRejections";
import { isMocked, withMockOutputs } from "../pulumi/mocks";
import { resolved } from "../pulumi/resolved";
import { correctSdkFrames } from "../pulumi/sdkFrames";
import { commandRunner } from "../ssh/commandRunner";
import { SshAccess } from "../ssh/sshAccess";
import { pluginRunner } from "../ssh/stepRunner";
import { Adoption } from "./adoption";
import type { AppliedConfig } from "./clusterRecord";
import { guardDeletion } from "./deletionGuard";
import { encryptAgain } from "./encryptionRollout";
import { FirstMaster } from "./firstMaster";
import { knownAddresses, type LateClusterArgs } from "./lateAddresses";
import { maintainHosts } from "./maintenanceRound";
import { reportProgress } from "./progress";
import { Recovery } from "./recovery";
import { chooseRunner, commandRunnerWarnings } from "./runnerChoice";
import { checkState } from "./stateCheck";
import { reportsInState } from "./stepsInState";
import { batchSize, upgradeOrder } from "./upgradeOrder";

// On loading, because a program may fail before it constructs a cluster.
correctSdkFrames();
allowLateHandlers();

export interface KubeadmClusterArgs extends ClusterConfig, SshSecrets {
    /** Key of the client certificate for a user-provided etcd (`etcd.topology: existing`), a secret: PEM. */
    etcdClientKey?: pulumi.Input<string>;
    /** Secret of `snapshots.s3.accessKeyId`. */
    s3SecretAccessKey?: pulumi.Input<string>;
    /** Number of masters in use, from the start of the list. Default: all. */
    masterCount?: number;
    /** Resources that a host needs, such as its machine, by the host's name. `KubeadmCluster.create` finds them itself. */
    machines?: Record<string, pulumi.Resource[]>;
    /** What `recover --state` has written to the state. Only this project's own program sets it. */
    recovered?: RecoveredValues;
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
        const cluster = new KubeadmCluster(name, known, opts);
        if (unknown.length > 0) {
            const words = "are not known yet. This preview shows stand-ins, and cannot check them";
            pulumi.log.info(`${unknown.join(", ")} ${words}`, cluster);
        }
        return cluster;
    }

    constructor(name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
        keepSecretsOutOfDebugLog();
        const { plan, applied, runnerName, access, recovery, etcdClientKey, s3SecretAccessKey } = planArgs(name, args);
        const manifest = networkManifest(plan, name);
        const manifests = addonManifests(plan, name);
        const resources: pulumi.Resource[] = [];
        const transformations = [...(opts?.transformations ?? []), followRename, collectInto(resources)];
        if (recovery) {
            transformations.push(recovery.takeOverAddons);
        }
        if (isMocked()) {
            transformations.push(withMockOutputs);
        }
        super(clusterType, name, {}, { ...opts, transformations });
        const child = { parent: this };
        for (const warning of [
            ...plan.warnings,
            ...(runnerName === "command" ? commandRunnerWarnings(plan, process.env.SSH_AUTH_SOCK) : []),
        ]) {
            pulumi.log.warn(warning, this);
        }

        const init = new FirstMaster(name, plan, child);
        const wholeCluster = init.id;
        const networkObjects = manifest?.objects ?? [];
        const checked = checkState(this, {
            name,
            config: args,
            plan,
            networkObjects,
            manifests: [manifest, ...manifests.values()],
            runnerName,
            init,
            recovery,
            resources,
        }).catch(throwWithFixedMessage);
        checked.catch(() => {}); // the outputs report it, but may begin to wait for it later
        // Every step needs the id, so none runs before this check.
        const clusterId = init.id.result.apply((id) => checked.then(() => id));
        const chosen = runnerName === "plugin" ? pluginRunner : commandRunner(checked.then(({ state }) => state));
        const runner = recovery?.catchingUp(chosen) ?? chosen;
        const adoption = plan.adopted
            ? new Adoption(`${name}-adoption`, { cluster: name, clusterId, plan, access, runner }, child)
            : undefined;
        const former = { recovered: recovery?.pki(plan.pki.generation, this), recoveredUntil: recovery?.facts.until };
        const pki = new Pki(`${name}-pki`, { plan, etcdClientKey, importFrom: adoption?.source, ...former }, child);
        this.kubeconfig = pki.adminKubeconfig(plan.endpoint);
        this.oidcKubeconfig = pki.oidcKubeconfig();
        const gates = new UpgradeGates(name, plan, this.kubeconfig, child);
        const repairs = watchHosts(name, plan, access, child);
        const encryption = encryptionKeys(name, plan, child, (generation) => recovery?.encryptionKey(generation, this));
        const context = {
            cluster: name,
            clusterId,
            wholeCluster,
            plan,
            access,
            runner,
            pki,
            gates,
            repairs,
            encryption,
        };

        // Prepare every host. Nothing here needs the cluster.
        const masters = plan.masters.map((host) => new JoiningMaster({ ...context, host }, init.record, child));
        const workers = plan.workers.map((host) => new Worker({ ...context, host }, child));
        const loadBalancers = new LoadBalancers(
            { ...context, first: init.backEndOf(masters), after: adoption?.inspected },
            child,
        );
        const etcd =
            plan.etcd.topology === "external"
                ? new ExternalEtcd(`${name}-etcd`, { ...context, masters }, child)
                : undefined;
        const components = [...masters, ...workers, ...loadBalancers.all, ...(etcd?.members ?? [])];
        warnOfNewHosts(components, plan, checked);
        const etcdReachable =
            plan.etcd.topology === "stacked"
                ? []
                : allAtOnce(masters, (master) => master.checkEtcd(etcd?.ready ?? [])).all;

        // Initialize the cluster, once in its life.
        const ready = [...etcdReachable, ...loadBalancers.ready];
        const initialized = init.run({ masters, pki, encryption, after: ready });
        const lostNodes = removeLostNodes({ ...context, by: masters[0], after: [initialized] }, child);
        const removed = lostNodes.map(({ forgotten }) => forgotten);

        // Change what all nodes read from the cluster, then existing masters one at a time; then new ones join.
        const [on] = byName(masters);
        const staged = oneAtATime(masters, (master, earlier) => master.stage([...removed, ...earlier]));
        const writable = stackedQuota(plan) ? staged.all : []; // a full etcd gets its higher quota there
        const granted = grantAccess({ ...context, on, after: [initialized, ...writable] }, child);
        // Nodes that leave do so before their load balancer.
        const reachable = [granted, ...loadBalancers.ready];
        gates.before(staged.all);
        const mastersReconciled = oneAtATime(masters, (master, earlier) =>
            master.reconcile(
                initialized,
                [...reachable, ...removed, ...staged.all, ...earlier],
                reversedUpgrade(staged.on(master)),
            ),
        );
        for (const node of lostNodes.filter(({ revoked }) => revoked)) {
            node.forgetAgain(mastersReconciled.all);
        }
        const beforeJoins = [initialized, ...removed, ...mastersReconciled.all];
        const adopted = masters.filter(({ config }) => config.adopt);
        const mastersJoined = oneAtATime(adopted, (master, earlier) => master.join([...beforeJoins, ...earlier])).and(
            allAtOnce(
                masters.filter(({ config }) => !config.adopt),
                (master) => master.join(beforeJoins),
            ),
        );

        // Change what all nodes share, then existing workers in batches, while new ones join.
        const afterMasters = [mastersJoined.on(on), ...mastersReconciled.all];
        const kubeadmAddons = updateKubeadmAddons({ ...context, on, after: afterMasters }, child);
        inBatches(workers, batchSize(plan.upgrade, workers.length), (worker, earlier) =>
            worker.reconcile(initialized, [...reachable, ...mastersReconciled.all, ...kubeadmAddons, ...earlier]),
        );
        const workersJoined = allAtOnce(workers, (worker) => worker.join([...beforeJoins, granted]));
        const counted = {
            prepared: [...masters, ...workers].map(({ prepared }) => prepared),
            joined: [...mastersJoined.all, ...workersJoined.all],
        };
        reportProgress(this, name, counted, runnerName === "plugin" ? undefined : async () => []);
        publishCaBundle({ ...context, on, after: afterMasters });
        encryptAgain({ ...context, on, after: [...afterMasters, ...mastersJoined.all] }, child);

        storeSnapshots(
            {
                cluster: name,
                plan,
                secretAccessKey: s3SecretAccessKey,
                members:
                    etcd?.hosts ?? masters.map((master) => ({ host: master.host, joined: mastersJoined.on(master) })),
            },
            child,
        );
        const balanced = loadBalancers.setBackEnds(masters, mastersJoined.all);
        etcd?.publishEndpoints(masters, mastersJoined);
        if (plan.adopted && plan.upgradesContainerd) {
            upgradeContainerd(adopted, workers, [...mastersJoined.all, ...workersJoined.all, ...balanced]);
        }

        const masterEnds = pulumi.output(
            Object.fromEntries(
                masters.map((master) => [
                    master.config.name,
                    certificatesEnd(mastersJoined.on(master), mastersReconciled.on(master)),
                ]),
            ),
        );
        this.certificatesEnd = pulumi
            .all([masterEnds, etcd?.certificatesEnd ?? {}])
            .apply(([ofMasters, ofMembers]) => ({ ...ofMasters, ...ofMembers }));
        this.warnOfCertificates(plan, pki, masterEnds);
        this.kubernetesVersion = pulumi
            .all(mastersReconciled.all.map(({ update }) => update))
            .apply(
                (commands) => newest(commands.flatMap((one) => maintainedVersion(one) ?? [])) ?? plan.kubernetesVersion,
            );
        this.firstMaster = init;
        this.masters = keyedByName(masters);
        this.workers = keyedByName(workers);
        this.loadBalancers = keyedByName(loadBalancers.all);
        this.externalEtcd = etcd;
        [init, ...masters, ...workers, ...loadBalancers.all, ...(etcd ? [etcd] : [])].forEach(hideFields);
        this.upgradeOrder = upgradeOrder(plan);
        this.endpoint = plan.endpoint;
        this.kept = keptSettings(plan);
        this.backends = masters.map(({ backEnd }) => apiServerAddress(backEnd)).sort();
        this.addons = new Addons(
            `${name}-addons`,
            {
                plan,
                manifest,
                manifests,
                kubeconfig: this.kubeconfig,
                wholeCluster,
                initialized,
                granted,
                prepared: masters.map(({ prepared }) => prepared),
                reconciled: mastersReconciled.all,
                nodes: [
                    ...masters.map((master) => ({ ...master.config, joined: mastersJoined.on(master) })),
                    ...workers.map((worker) => ({ ...worker.config, joined: workersJoined.on(worker) })),
                ],
            },
            child,
        );
        if (plan.maintenance) {
            const progress = checked.then(async ({ state }) => ({
                reports: reportsInState(state, name, await resolved(init.id.result)),
                recovered: recovery?.isPending ? recovery.facts.rounds : undefined,
            }));
            const after = [...resources, ...this.addons.podNetwork];
            maintainHosts({ ...context, maintenance: plan.maintenance, components, progress, after }, this);
        }
        recovery?.record(this, [...resources, ...this.addons.podNetwork]);
        const guarded = [...resources, ...this.addons.podNetwork];
        guardDeletion({ ...context, on: on.host, resources: guarded, protect: plan.protect }, child);
        // Settings that the masters have refused must not become the ones that later runs insist on.
        const accepted = pulumi.all(mastersJoined.all.map(({ urn }) => urn)).apply(async () => (await checked).record);
        this.registerOutputs({
            endpoint: this.endpoint,
            kubeconfig: this.kubeconfig,
            record: secretIfAny(accepted),
            applied: pulumi.secret(accepted.apply(() => applied)),
        });
    }

    /**
     * Provider for resources in the cluster, such as a Helm chart. Give them `dependsOn: cluster` as well: then they are
     * created after all nodes have joined, and deleted before the first one leaves.
     */
    get provider(): Provider {
        return this.addons.provider;
    }

    private warnOfCertificates(
        { certificates, adopted }: ClusterPlan,
        pki: Pki,
        masterEnds: pulumi.Output<Ends>,
    ): void {
        const warn = (warning: string) => pulumi.log.warn(warning, this);
        pulumi
            .all([masterEnds, pki.renewalClock.urn])
            .apply(([ends, clock]) => certificateWarnings(ends, certificates, clock, adopted).forEach(warn));
        pki.lastingEnds.apply((ends) => lastingCertificateWarnings(ends, certificates.warnBeforeDays).forEach(warn));
    }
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

/** Creates the plan of the cluster and the access to its hosts. */
function planArgs(name: string, args: KubeadmClusterArgs) {
    const { masterCount, machines, recovered, etcdClientKey, s3SecretAccessKey, ...rest } = args;
    const { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords, ...config } = rest;
    const recovery = recovered && new Recovery(name, recovered);
    const planned = loggingRequests(authenticating(refusingRevokedNodes(planCluster(config, masterCount, name))));
    const plan = recovery?.withRouterId(planned) ?? planned;
    recovery?.refuseNewEtcdMembers(plan);
    requireEtcdClientKey(plan, etcdClientKey);
    requireSecretAccessKey(plan, s3SecretAccessKey);
    const runnerName = chooseRunner(plan);
    const secrets = { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords };
    const access = new SshAccess(plan, secrets, machines, runnerName);
    const applied: AppliedConfig = { config, masterCount, secrets: [...rememberedSecrets()] };
    return { plan, applied, runnerName, access, recovery, etcdClientKey, s3SecretAccessKey };
}
