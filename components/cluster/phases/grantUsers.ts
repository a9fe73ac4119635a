import * as pulumi from "@pulumi/pulumi";
import { type DeliveredFile, listFile } from "../../hostFiles/delivery";
import { userFiles } from "../../hostFiles/userBindings";
import { kubeconfigsRecord } from "../../pulumi/resourceNames";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { grantAccess } from "./grantAccess";
import { installAddons } from "./installAddons";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";
import { recordUsers } from "./recordUsers";
import { updateMasters } from "./updateMasters";

/** Gives the logins of `users` their rights, and saves their kubeconfigs. It waits for the add-ons, which may bring roles and namespaces. */
export function grantUsers(run: Run): void {
    if (!run.plan.users?.length) {
        return;
    }
    const { on } = run.of(prepareControlPlane);
    const { pki } = run.of(createKeys);
    const { logins } = run.of(recordUsers);
    const files = pulumi.secret(
        pulumi.all([pki.administratorFiles, logins]).apply(([identity, all]) => [...identity, ...userFiles(all)]),
    );
    const masters = [run.of(joinMasters).on(on), ...run.of(updateMasters).updated.all];
    // Its report changes whenever a binding is missing, so this step also runs after a change was taken back.
    const reported = {
        by: run.of(grantAccess),
        files: (report: string): DeliveredFile[] => [listFile("unbound", report.match(/^unbound=\S+$/gm) ?? [])],
    };
    const dependsOn = [reported.by, ...masters, ...run.of(installAddons).installed];
    const granted = on.host.register("user-bindings", { files, reported }, { ...run.child, dependsOn });
    const input = pki.userKubeconfigs(logins);
    new pulumi.Stash(`${run.inputs.name}-${kubeconfigsRecord}`, { input }, { ...run.child, dependsOn: granted });
}
