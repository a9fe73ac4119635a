import { pausedNodesFile } from "../../hostFiles/pausedNodes";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";
import { updateKubeadmAddons } from "./updateKubeadmAddons";
import { updateMasters } from "./updateMasters";

/** Makes pods and clients trust the CAs that the masters trust now. Runs in each phase of a CA rotation. */
export function publishCaBundle(run: Run): void {
    const { plan, pki } = run.of(createKeys);
    const { generation, rotate } = plan.pki;
    if (generation === 1 && !rotate) {
        return;
    }
    const files = pki.administratorFiles.apply((own) => [...own, ...pausedNodesFile(plan)]);
    const { on } = run.of(prepareControlPlane);
    const dependsOn = [
        run.of(joinMasters).on(on),
        ...run.of(updateMasters).updated.all,
        ...run.of(updateKubeadmAddons),
    ];
    on.host.register("pki-spread-trust", { files }, { parent: pki, dependsOn });
}
