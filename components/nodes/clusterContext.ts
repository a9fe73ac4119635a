import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { DeliveredFile } from "../hostFiles/delivery";
import type { Machine } from "../machines/machine";
import type { Pki } from "../pki/pki";
import { Host, type HostArgs } from "../ssh/host";
import type { PlannedSteps } from "../ssh/plannedSteps";
import type { SshAccess } from "../ssh/sshAccess";
import type { StepRunner } from "../ssh/stepRunner";
import type { Records } from "../state/records";
import type { RolloutWaits } from "../workloads/rolloutWaits";
import type { UpgradeGates } from "./upgradeGates";

/** Arguments that the components of all hosts need. */
export interface ClusterContext {
    /** Name of the cluster, with which the names of all resources begin. */
    cluster: string;
    clusterId: pulumi.Output<string>;
    /** Resource that is deleted only with the whole cluster. */
    wholeCluster: pulumi.Resource;
    plan: ClusterPlan;
    access: SshAccess;
    /** Default: this project's plugin. */
    runner?: StepRunner;
    /** What has existed before this run. Default: nothing. */
    existing?: HostArgs["existing"];
    /** Gets the steps of all hosts. Default: none. */
    planned?: PlannedSteps;
    records: Records;
    pki: Pki;
    gates: UpgradeGates;
    waits: RolloutWaits;
    /** For the steps that change the version of Kubernetes. Default: none. */
    revertedRollbacks?: DeliveredFile[];
    /** By the name of the host. Default: none. */
    machines?: Map<string, Machine>;
    /** The API servers' file with the keys for data in etcd, a secret. Default: no encryption. */
    encryption?: pulumi.Output<string>;
    /** The keys that only restores need, for each master. Default: none. */
    restoreKeys?: pulumi.Output<DeliveredFile[]>;
    /** Only in the run that creates the cluster from an upload. */
    restored?: RestoredFiles;
}

export function clusterHost(
    { cluster, clusterId, records, access, runner, existing, planned, machines }: ClusterContext,
    name: string,
    own: Pick<HostArgs, "rebuilds" | "scripts" | "brief" | "isBooting">,
): Host {
    const shared = { cluster, clusterId, records, access, runner, existing, planned };
    return new Host(name, {
        ...shared,
        returns: records.returnsOf(name),
        plannedRebuilds: machines?.get(name)?.rebuilds,
        isBooting: machines?.get(name)?.isBooting,
        ...own,
    });
}

/** Secrets for the hosts that initialize a restored cluster. */
export interface RestoredFiles {
    forEtcd: pulumi.Output<DeliveredFile[]>;
    forMaster: pulumi.Output<DeliveredFile[]>;
}
