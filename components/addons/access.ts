import * as pulumi from "@pulumi/pulumi";
import { accessFiles, oidcAdministrators } from "../hostFiles/accessRules";
import { type DeliveredFile, listFile } from "../hostFiles/delivery";
import type { ClusterStepArgs } from "../nodes/clusterContext";
import type { HostStep } from "../ssh/hostStep";

/** Gives the stack's kubeconfig its rights, and nodes those that they need to leave. Groups that have left `oidc[].adminGroups` lose theirs. */
export function grantAccess(args: ClusterStepArgs, opts: pulumi.CustomResourceOptions): HostStep {
    const { on, after } = args;
    return on.host.register("access", { files: filesOf(args) }, { ...opts, dependsOn: [...after, on.prepared] });
}

/**
 * Gives new `oidc[].adminGroups` their rights. Before all masters have the configured `oidc`, a token that only the former settings
 * accept could claim them.
 * @param granted its report changes whenever it finds a group without rights, so this step also runs after a change was taken back
 */
export function grantAdminGroups(args: ClusterStepArgs, granted: HostStep, opts: pulumi.CustomResourceOptions): void {
    if (oidcAdministrators(args.plan).length > 0) {
        const reported = {
            by: granted,
            files: (report: string) => [listFile("withheld", report.match(/^withheld=\S+$/gm) ?? [])],
        };
        const inputs = { args: ["groups"], files: filesOf(args), reported };
        args.on.host.register("admin-groups", inputs, { ...opts, dependsOn: [granted, ...args.after] });
    }
}

function filesOf({ plan, pki }: ClusterStepArgs): pulumi.Output<DeliveredFile[]> {
    return pulumi.secret(pki.administratorFiles.apply((administrator) => [...administrator, ...accessFiles(plan)]));
}
