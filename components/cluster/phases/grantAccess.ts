import * as pulumi from "@pulumi/pulumi";
import { accessFiles } from "../../hostFiles/accessRules";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { stackedQuota } from "../../hostFiles/etcdQuota";
import { keptLoginsFiles } from "../../hostFiles/userBindings";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { recordUsers } from "./recordUsers";
import { stageMasters } from "./stageMasters";

/** Gives the stack's kubeconfig its rights, and nodes those that they need to leave. Groups that have left `oidc[].adminGroups` lose theirs, as do former `users`. */
export function grantAccess(run: Run): HostStep {
    const { on } = run.of(prepareControlPlane);
    const { initialized, compared } = run.of(initializeCluster);
    const writable = stackedQuota(run.plan) ? run.of(stageMasters).all : []; // a full etcd gets its higher quota there
    const dependsOn = [initialized, ...compared, ...writable, on.prepared, ...run.of(recordUsers).saved];
    return on.host.register("access", { files: filesForAccess(run) }, { ...run.child, dependsOn });
}

export function filesForAccess(run: Run): pulumi.Output<DeliveredFile[]> {
    const { administratorFiles } = run.of(createKeys).pki;
    const kept = run.of(recordUsers).logins.apply(keptLoginsFiles);
    return pulumi.secret(pulumi.all([administratorFiles, accessFiles(run.plan), kept]).apply((files) => files.flat()));
}
