import { allowTrafficToNewMasters } from "./phases/allowTrafficToNewMasters";
import { changeTaints } from "./phases/changeTaints";
import { checkLocalVolumes } from "./phases/checkLocalVolumes";
import { clearDrains } from "./phases/clearDrains";
import { configureEtcd } from "./phases/configureEtcd";
import { createKeys } from "./phases/createKeys";
import { drainLeavingNodes } from "./phases/drainLeavingNodes";
import { drainNodes } from "./phases/drainNodes";
import { encryptAgain } from "./phases/encryptAgain";
import { finishRecovery } from "./phases/finishRecovery";
import { finishRollback } from "./phases/finishRollback";
import { forgetLostNodes } from "./phases/forgetLostNodes";
import { freeLeavingClaims } from "./phases/freeLeavingClaims";
import { freeLostClaims } from "./phases/freeLostClaims";
import { grantAccess } from "./phases/grantAccess";
import { grantAdminGroups } from "./phases/grantAdminGroups";
import { grantUsers } from "./phases/grantUsers";
import { guardDeletion } from "./phases/guardDeletion";
import { guardMissingData } from "./phases/guardMissingData";
import { initializeCluster } from "./phases/initializeCluster";
import { installAddons } from "./phases/installAddons";
import { joinMasters } from "./phases/joinMasters";
import { joinWorkers } from "./phases/joinWorkers";
import { keepPausedWorkers } from "./phases/keepPausedWorkers";
import { patchHosts } from "./phases/patchHosts";
import { prepareControlPlane } from "./phases/prepareControlPlane";
import { prepareWorkers } from "./phases/prepareWorkers";
import { publishCaBundle } from "./phases/publishCaBundle";
import { recordChanges } from "./phases/recordChanges";
import { recordCompletion } from "./phases/recordCompletion";
import { recordRollbacks } from "./phases/recordRollbacks";
import { recordUsers } from "./phases/recordUsers";
import { refusePartialRollback } from "./phases/refusePartialRollback";
import { rehearseRollback } from "./phases/rehearseRollback";
import { requireReachableHosts } from "./phases/requireReachableHosts";
import { setBackEnds } from "./phases/setBackEnds";
import { showProgress } from "./phases/showProgress";
import { snapshotOnNewMaster } from "./phases/snapshotOnNewMaster";
import { stageMasters } from "./phases/stageMasters";
import { startRestoredPods } from "./phases/startRestoredPods";
import { uncordonAbandonedDrains } from "./phases/uncordonAbandonedDrains";
import { updateKubeadmAddons } from "./phases/updateKubeadmAddons";
import { updateMasters } from "./phases/updateMasters";
import { updateWorkers } from "./phases/updateWorkers";
import { upgradeContainerd } from "./phases/upgradeContainerd";
import { waitForChangedHosts } from "./phases/waitForChangedHosts";
import { waitForSteps } from "./phases/waitForSteps";
import { waitForWorkers } from "./phases/waitForWorkers";
import type { Phase, Run, Task } from "./run";

// The order of every run. Each name is a file in phases/. A phase changes only what differs from the last run.

/** No step begins before these have ended. They also run in a preview. */
const beforeSteps: Task[] = [refusePartialRollback, requireReachableHosts, uncordonAbandonedDrains];

const preparation: Phase[] = [
    recordChanges,
    createKeys,
    recordUsers,
    prepareControlPlane,
    initializeCluster,
    forgetLostNodes,
    stageMasters,
    grantAccess,
    prepareWorkers,
    guardMissingData,
];

const update: Phase[] = [updateMasters, joinMasters, updateKubeadmAddons, updateWorkers];

const rollback: Phase[] = [
    rehearseRollback,
    updateKubeadmAddons,
    updateWorkers,
    waitForWorkers,
    updateMasters,
    joinMasters,
];

const completion: Phase[] = [
    grantAdminGroups,
    configureEtcd,
    encryptAgain,
    publishCaBundle,
    keepPausedWorkers,
    joinWorkers,
    freeLostClaims,
    startRestoredPods,
    setBackEnds,
    drainNodes,
    upgradeContainerd,
    changeTaints,
    installAddons,
    grantUsers,
    patchHosts,
    finishRecovery,
    guardDeletion,
    recordRollbacks,
];

/** These run when all steps have succeeded. Then Pulumi deletes the records of the hosts that go, and `leave` removes them. */
const afterSteps: Task[] = [
    clearDrains,
    allowTrafficToNewMasters,
    waitForChangedHosts,
    finishRollback,
    recordCompletion,
    checkLocalVolumes,
    drainLeavingNodes,
    freeLeavingClaims,
    snapshotOnNewMaster,
];

/**
 * Registers all steps at once, so that the run knows each host that it will change. A step waits only for the phases that its file
 * names, and the others overlap with it. The promise ends when hosts may leave.
 */
export function followOrder(run: Run): Promise<void> {
    for (const phase of [...preparation, ...(run.runPlan.isRollback ? rollback : update), ...completion]) {
        run.begin(phase);
    }
    run.planned.beginAfter(run.afterChecks(() => inOrder(beforeSteps, run)));
    void showProgress(run);
    return run.work.start(finish(run));
}

async function finish(run: Run): Promise<void> {
    if (await waitForSteps(run)) {
        await inOrder(afterSteps, run);
        run.mayRemove = true;
    }
}

async function inOrder(tasks: Task[], run: Run): Promise<void> {
    for (const task of tasks) {
        await task(run);
    }
}
