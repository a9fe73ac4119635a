import { LostHost } from "../../nodes/lostHost";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";

/** A healthy master removes the nodes that are marked as lost from the cluster. */
export function forgetLostNodes(run: Run): { lost: LostHost[]; forgotten: HostStep[] } {
    const shared = run.of(createKeys);
    const [{ host: survivor, prepared }] = run.of(prepareControlPlane).masters;
    const after = [run.of(initializeCluster).initialized, prepared];
    const step = { ...shared, survivor, step: "forget" as const, files: shared.pki.administratorFiles, after };
    const lost = run.plan.lost
        .filter(({ role }) => role !== "etcd")
        .map((host) => new LostHost({ ...step, host }, run.child));
    return { lost, forgotten: lost.map((node) => node.forgotten) };
}
