import type { ClusterStepArgs } from "../nodes/clusterContext";

/** Makes pods and clients trust the CAs that the masters trust now. Runs in each phase of a CA rotation. */
export function publishCaBundle(args: ClusterStepArgs): void {
    const { plan, pki, on, after } = args;
    const { generation, rotate } = plan.pki;
    if (generation === 1 && !rotate) {
        return;
    }
    on.host.register("pki-spread-trust", { files: pki.administratorFiles }, { parent: pki, dependsOn: after });
}
