import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { ClusterPlan } from "../../config/clusterPlan";
import { adoptionFiles } from "../hostFiles/adoptionFiles";
import { coreDnsPatch } from "../hostFiles/coreDnsPatch";
import type { DeliveredFile } from "../hostFiles/delivery";
import { encryptionFile } from "../hostFiles/encryptionConfiguration";
import { initPeers } from "../hostFiles/initPeers";
import { initConfiguration } from "../hostFiles/kubeadmConfiguration";
import { joinArguments } from "../hostFiles/maintenanceSettings";
import type { BackEnd } from "../hostFiles/nginxConfiguration";
import type { RestoredFiles } from "../nodes/clusterContext";
import { InitHost } from "../nodes/initHost";
import type { JoiningMaster } from "../nodes/joiningMaster";
import { encryptionFiles } from "../pki/encryptionKeys";
import type { Pki } from "../pki/pki";
import { foundingType } from "../pulumi/clusterTypes";
import { requireCluster } from "../pulumi/innerComponent";
import { irreplaceable } from "../pulumi/irreplaceable";
import type { StepInputs } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import type { AppliedConfig } from "./clusterRecord";

export interface InitArgs {
    masters: JoiningMaster[];
    pki: Pki;
    encryption?: pulumi.Output<string>;
    restored?: RestoredFiles;
    /** Every master reaches its etcd, and the load balancer forwards to the master that initializes. */
    after: pulumi.Resource[];
}

/**
 * Initializes the cluster: runs `kubeadm init`, once in the cluster's life, or adopts a cluster that exists. The
 * component is an act, not a host; it has no delete.
 *
 * The hosts refuse a second initialization (hosts/lib/node/existing-cluster.sh); the state could not prevent it. If the
 * step runs again, with any inputs and on any host, it finds that it is done, or it refuses. An update of its resource
 * runs nothing.
 */
export class FirstMaster extends pulumi.ComponentResource {
    /** The cluster's random id. Its hosts store the id, and refuse steps for a different cluster. */
    readonly id: random.RandomUuid;
    private readonly initHost: InitHost;

    /** @param cluster name of the cluster, with which the names of all resources begin */
    constructor(
        cluster: string,
        private readonly plan: ClusterPlan,
        opts: pulumi.ComponentResourceOptions,
    ) {
        requireCluster("FirstMaster", plan);
        super(foundingType, `${cluster}-first-master`, {}, opts);
        const child = { parent: this };
        // Makes the preview of a destroy fail. Without a preview, the deletion guard stops it.
        const protection = plan.protect ? { protect: true } : {};
        this.id = irreplaceable("result", new random.RandomUuid(`${cluster}-id`, {}, { ...child, ...protection }));
        const [first] = plan.masters.filter(({ adopt }) => adopt || !plan.adopted);
        this.initHost = new InitHost(
            `${cluster}-init-host`,
            { setting: "initMaster", chosen: plan.initMaster, first: first.name },
            child,
        );
    }

    /**
     * Saves the configuration for the commands in a run that removes nodes, where the cluster's outputs come only at the end. A
     * resource for this would show in previews. Call it before any `await`, or the SDK registers empty outputs first.
     */
    saveNewestConfig(config: pulumi.Output<AppliedConfig | undefined>): void {
        this.registerOutputs({ newestConfig: config.apply((known) => known && pulumi.secret(known)) });
    }

    /**
     * Names the master that initializes. Each master gets this with its first step. If the choice changes, a master
     * first waits until its own interrupted attempt has ended.
     */
    get record(): pulumi.Output<DeliveredFile> {
        return this.initHost.settings;
    }

    /** The master that the load balancer forwards to until masters have joined. */
    backEndOf(masters: JoiningMaster[]): pulumi.Output<BackEnd> {
        return this.initHost.of(masters, ({ backEnd }) => backEnd);
    }

    /**
     * Initializes the cluster, or adopts it.
     * @returns the step that all later steps depend on
     */
    run({ masters, pki, encryption, restored, after }: InitArgs): HostStep {
        const { plan, initHost } = this;
        const files = (on: JoiningMaster) =>
            pulumi.secret(
                pulumi
                    .all([
                        pki.clusterFile,
                        initHost.settings,
                        plan.adopted ? adopting(plan, pki) : initializing(plan, on, pki, encryption),
                        restored?.forMaster ?? [],
                        (plan.etcd.topology === "stacked" && restored?.forEtcd) || [],
                    ])
                    .apply(([clusterFile, settings, ...more]) => [
                        clusterFile,
                        settings,
                        ...(plan.adopted ? [] : [initPeers(plan, "cluster")]),
                        ...more.flat(),
                    ]),
            );
        const inputs = (on: JoiningMaster): StepInputs => ({ args: joinArguments(plan), files: files(on) });
        return initHost.stepOnce(plan.adopted ? "adopt" : "first-master-found", masters, inputs, {
            parent: this,
            dependsOn: [...masters.map(({ prepared }) => prepared), ...after],
        });
    }
}

function initializing(
    plan: ClusterPlan,
    on: JoiningMaster,
    pki: Pki,
    encryption?: pulumi.Output<string>,
): pulumi.Output<DeliveredFile[]> {
    const content = initConfiguration(withTimeToStart(plan), on.config);
    const init = { path: "/run/kubeadm-ha/init.yaml", mode: "0600", content };
    return pulumi
        .all([
            pki.masterFiles,
            on.given ?? [],
            pki.given?.superAdminFile ?? [],
            pki.identities.servingFiles(on.config),
            encryptionFiles(encryption, encryptionFile),
        ])
        .apply((files) => [...files.flat(), init, ...coreDnsPatch(plan)]);
}

/**
 * kubeadm gives the control plane four minutes to start. But it first calls the API, and gives up on that after one.
 * Source: EnsureAdminClusterRoleBinding in cmd/kubeadm/app/phases/kubeconfig/kubeconfig.go
 */
function withTimeToStart(plan: ClusterPlan): ClusterPlan {
    const { timeouts = {}, ...others } = plan.kubeadm.initConfiguration;
    const init = { ...others, timeouts: { ...timeouts, kubernetesAPICall: timeouts.kubernetesAPICall ?? "4m" } };
    return { ...plan, kubeadm: { ...plan.kubeadm, initConfiguration: init } };
}

function adopting(plan: ClusterPlan, pki: Pki): pulumi.Output<DeliveredFile[]> {
    return pki.administratorFiles.apply(([, ...files]) => [...files, ...adoptionFiles(plan)]);
}
