import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { installAddons } from "./installAddons";
import { prepareControlPlane } from "./prepareControlPlane";

/**
 * Makes `pulumi destroy --target` fail before it changes a host: to the program, it looks like a whole destroy. The guard depends
 * on everything, so Pulumi deletes it first, and its delete fails, also if its host does not answer. Pulumi skips that only if the
 * whole cluster goes, and has `protect: false`.
 */
export function guardDeletion(run: Run): void {
    const { plan, wholeCluster, records } = run.of(createKeys);
    const { on } = run.of(prepareControlPlane);
    const options = {
        ...run.child,
        dependsOn: [...run.resourcesSoFar(), ...run.of(installAddons).installed],
        hooks: records.hooks, // so a program without the cluster stops here, too
        // Pulumi's own `protect` is not enough: without a preview, it still deletes the unprotected resources.
        deletedWith: plan.protect ? undefined : wholeCluster,
        deleteBeforeReplace: true, // otherwise, the old guard's delete would fail in every later run
    };
    on.host.register("deletion-guard", {}, options);
}
