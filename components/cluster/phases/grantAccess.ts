import * as pulumi from "@pulumi/pulumi";
import { accessFiles } from "../../hostFiles/accessRules";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { stackedQuota } from "../../hostFiles/etcdQuota";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { stageMasters } from "./stageMasters";

/** Gives the stack's kubeconfig its rights, and nodes those that they need to leave. Groups that have left `oidc[].adminGroups` lose theirs. */
export function grantAccess(run: Run): HostStep {
    const { on } = run.of(prepareControlPlane);
    const { initialized, compared } = run.of(initializeCluster);
    const writable = stackedQuota(run.plan) ? run.of(stageMasters).all : []; // a full etcd gets its higher quota there
    const dependsOn = [initialized, ...compared, ...writable, on.prepared];
    return on.host.register("access", { files: filesForAccess(run) }, { ...run.child, dependsOn });
}

export function filesForAccess(run: Run): pulumi.Output<DeliveredFile[]> {
    const { administratorFiles } = run.of(createKeys).pki;
    return pulumi.secret(administratorFiles.apply((administrator) => [...administrator, ...accessFiles(run.plan)]));
}
