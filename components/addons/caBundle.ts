import { pausedNodesFile } from "../hostFiles/pausedNodes";
import type { ClusterStepArgs } from "../nodes/clusterContext";

/** Makes pods and clients trust the CAs that the masters trust now. Runs in each phase of a CA rotation. */
export function publishCaBundle(args: ClusterStepArgs): void {
    const { plan, pki, on, after } = args;
    const { generation, rotate } = plan.pki;
    if (generation === 1 && !rotate) {
        return;
    }
    const files = pki.administratorFiles.apply((own) => [...own, ...pausedNodesFile(plan)]);
    on.host.register("pki-spread-trust", { files }, { parent: pki, dependsOn: after });
}
