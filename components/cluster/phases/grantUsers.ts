import * as pulumi from "@pulumi/pulumi";
import { userFiles } from "../../hostFiles/userBindings";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { grantAccess } from "./grantAccess";
import { installAddons } from "./installAddons";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";
import { recordUsers } from "./recordUsers";
import { updateMasters } from "./updateMasters";

/** Gives the logins of `users` their configured rights. It waits for the add-ons, which may bring roles and namespaces. */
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
    const dependsOn = [run.of(grantAccess), ...masters, ...run.of(installAddons).installed];
    on.host.register("user-bindings", { files }, { ...run.child, dependsOn });
}
