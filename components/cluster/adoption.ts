import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { inspectionFiles } from "../hostFiles/adoptionFiles";
import type { PkiImport } from "../pki/pkiSource";
import { adoptionType } from "../pulumi/clusterTypes";
import { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import type { SshAccess } from "../ssh/sshAccess";
import type { StepRunner } from "../ssh/stepRunner";

export interface AdoptionArgs {
    /** Name of the cluster, with which the names of all resources begin. */
    cluster: string;
    clusterId: pulumi.Output<string>;
    plan: ClusterPlan;
    access: SshAccess;
    /** Default: this project's plugin. */
    runner?: StepRunner;
}

/**
 * Inspects the cluster to adopt before anything in it changes. Each of its masters is inspected once. On the first one,
 * kubeadm's settings for the cluster are compared with the configuration.
 */
export class Adoption extends pulumi.ComponentResource {
    /** Where the cluster's PKI is read from. */
    readonly source: PkiImport;
    /** The inspections. They fail if something prevents the adoption. */
    readonly inspected: HostStep[];

    constructor(
        name: string,
        { cluster, clusterId, plan, access, runner }: AdoptionArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super(adoptionType, name, {}, opts);
        const adopted = plan.masters.filter(({ adopt }) => adopt);
        const hosts = adopted.map((master) => new Host(master.name, { cluster, clusterId, access, runner }));
        this.inspected = hosts.map((host, index) =>
            // After the adoption the cluster matches the configuration, so its earlier settings do not matter.
            host.register("inspect", { files: inspectionFiles(plan, adopted[index], index === 0) }, { parent: this }),
        );
        this.source = { host: hosts[0], after: this.inspected };
        this.registerOutputs({});
    }
}
