import type { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { endOfSupportInWords, endOfSupportOf } from "../../config/endOfSupport";
import type { Protections } from "../../config/safeDefaults";
import type { Addons } from "../addons/addons";
import type { ExternalEtcd } from "../etcd/externalEtcd";
import { warnOfNewHosts } from "../hostReport/newHostWarnings";
import type { LoadBalancer } from "../loadBalancer/loadBalancer";
import { keyedByName } from "../nodes/byName";
import type { JoiningMaster } from "../nodes/joiningMaster";
import type { Worker } from "../nodes/worker";
import type { Ends } from "../pki/certificateWarnings";
import { lastRecovered } from "../pki/recovered";
import { Bookkeeping } from "../pulumi/bookkeeping";
import { clusterType } from "../pulumi/clusterTypes";
import { clusterIsComplete, expectCluster } from "../pulumi/earlyEnd";
import { followRename } from "../pulumi/followRename";
import { hideField, hideFields, hideParent } from "../pulumi/hideFields";
import { allowLateHandlers } from "../pulumi/lateRejections";
import { isMocked, withMockOutputs } from "../pulumi/mocks";
import { patchSdk } from "../pulumi/patchSdk";
import { requireResourceFields, requireSharedEngine } from "../pulumi/sdkParts";
import { factsForPlan, type KubeadmClusterArgs, readInputs } from "./clusterInputs";
import { acceptedRecord, recordedOutputs, runningVersion, watchCertificates } from "./clusterOutputs";
import type { FirstMaster } from "./firstMaster";
import { knownAddresses, type LateClusterArgs } from "./lateAddresses";
import { followOrder } from "./order";
import { createKeys } from "./phases/createKeys";
import { installAddons } from "./phases/installAddons";
import { asWorker, keepPausedWorkers } from "./phases/keepPausedWorkers";
import { leave } from "./phases/leave";
import { prepareControlPlane } from "./phases/prepareControlPlane";
import { allHosts, prepareWorkers } from "./phases/prepareWorkers";
import { planRun } from "./plan/planRun";
import { backendsOf } from "./plan/summary";
import type { Recovery } from "./recovery";
import { Run } from "./run";
import { checkResources } from "./work/checkResources";

// On loading, because a program may fail before it constructs a cluster.
allowLateHandlers();
patchSdk();

export type { KubeadmClusterArgs };

/**
 * A highly available kubeadm cluster on hosts that are reached over SSH. The cluster consists of the configured hosts:
 * add hosts to grow it, remove hosts to shrink it. An unchanged configuration changes nothing.
 * @throws ConfigError with all mistakes of the configuration, or RunError if the run would harm the cluster, before anything is registered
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
        const runPlan = planRun(inputs);
        const resources: pulumi.Resource[] = [];
        super(
            clusterType,
            name,
            factsForPlan(inputs),
            pulumi.mergeOptions(withTransformations(opts, resources, inputs.recovery), inputs.migration.options),
        );
        requireResourceFields(this, opts?.parent);
        for (const warning of runPlan.warnings) {
            pulumi.log.warn(warning, this);
        }
        const endOfSupport = endOfSupportOf([inputs.plan.kubernetesVersion], Date.now());
        if (endOfSupport) {
            pulumi.log.warn(endOfSupportInWords(endOfSupport), this);
        }
        const run = new Run(inputs, runPlan, this, resources, { check: checkResources, leave });
        const finished = followOrder(run);
        run.work.endWith(finished);
        clusterIsComplete(name, finished);

        const { plan, firstMaster } = run;
        const { kubeconfig, pki } = run.of(createKeys);
        const { masters, balancers, etcd } = run.of(prepareControlPlane);
        const [workers, paused, hosts] = [run.of(prepareWorkers), run.of(keepPausedWorkers), allHosts(run)];
        warnOfNewHosts(hosts, plan, inputs.state);
        this.firstMaster = firstMaster;
        this.masters = keyedByName(masters);
        this.workers = keyedByName([...workers, ...paused.map(asWorker)]);
        this.loadBalancers = keyedByName(balancers.all);
        this.externalEtcd = etcd;
        this.addons = run.of(installAddons).addons;
        hideField(this, "addons");
        [firstMaster, ...hosts, ...paused, ...(etcd ? [etcd] : [])].forEach(hideFields);

        const accepted = acceptedRecord(run, finished);
        this.endpoint = plan.endpoint;
        this.backends = backendsOf(plan);
        this.kubeconfig = kubeconfig;
        this.oidcKubeconfig = pki.oidcKubeconfig();
        this.certificatesEnd = watchCertificates(run);
        this.kubernetesVersion = runningVersion(
            run,
            accepted.apply(() => finished),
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
