import { oidcAdministrators } from "../../hostFiles/accessRules";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { listFile } from "../../hostFiles/delivery";
import type { Run } from "../run";
import { filesForAccess, grantAccess } from "./grantAccess";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";
import { updateMasters } from "./updateMasters";

/**
 * Gives new `oidc[].adminGroups` their rights. Before all masters have the configured `oidc`, a token that only the former settings
 * accept could claim them.
 */
export function grantAdminGroups(run: Run): void {
    if (oidcAdministrators(run.plan).length > 0) {
        const { on } = run.of(prepareControlPlane);
        const granted = run.of(grantAccess);
        // Its report changes whenever it finds a group without rights, so this step also runs after a change was taken back.
        const files = (report: string): DeliveredFile[] => [
            listFile("withheld", report.match(/^withheld=\S+$/gm) ?? []),
        ];
        const inputs = { args: ["groups"], files: filesForAccess(run), reported: { by: granted, files } };
        const dependsOn = [granted, run.of(joinMasters).on(on), ...run.of(updateMasters).updated.all];
        on.host.register("admin-groups", inputs, { ...run.child, dependsOn });
    }
}
