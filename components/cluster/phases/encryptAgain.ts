import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";
import { updateMasters } from "./updateMasters";

/**
 * Encrypts all data again with the present key, after all API servers can read with it. Without it, a rotation could
 * remove a key that data in etcd still needs.
 */
export function encryptAgain(run: Run): void {
    const { plan, previous } = run;
    if (!plan.encryption) {
        return;
    }
    const { on } = run.of(prepareControlPlane);
    const joined = run.of(joinMasters);
    // In the very first run, every API server starts with the same keys, so this runs beside the joins of the other masters. An
    // interrupted run may have left other keys on a master, but only after the state has got the step that prepares it.
    const isFirstRun = !previous.hasRun && previous.steps.length === 0;
    const dependsOn = [...(isFirstRun ? [joined.on(on)] : joined.all), ...run.of(updateMasters).updated.all];
    const { generation, rotate, resources } = plan.encryption;
    const phase = `${generation}${rotate ? `-${rotate}` : ""}`;
    const inputs = { args: [phase, ...resources], files: run.of(createKeys).pki.administratorFiles };
    on.host.register("encryption", inputs, { ...run.child, dependsOn });
}
