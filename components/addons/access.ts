import * as pulumi from "@pulumi/pulumi";
import { accessRules, administratorsGroup, oidcAdministrators } from "../hostFiles/accessRules";
import type { ClusterStepArgs } from "../nodes/clusterContext";
import type { HostStep } from "../ssh/hostStep";

/** Gives the stack's kubeconfig and `oidc[].adminGroups` their rights, and nodes the rights that they need to leave. */
export function grantAccess({ plan, pki, on, after }: ClusterStepArgs, opts: pulumi.CustomResourceOptions): HostStep {
    const list = {
        apiVersion: "v1",
        kind: "List",
        items: accessRules(administratorsGroup(plan), oidcAdministrators(plan)),
    };
    const rules = { path: "/run/kubeadm-ha/access.json", mode: "0644", content: `${JSON.stringify(list, null, 2)}\n` };
    const files = pki.administratorFiles.apply((administrator) => [...administrator, rules]);
    return on.host.register("access", { files: pulumi.secret(files) }, { ...opts, dependsOn: [...after, on.prepared] });
}
