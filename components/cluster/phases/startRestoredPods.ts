import * as pulumi from "@pulumi/pulumi";
import { heldPodsPolicy } from "../../hostFiles/firstData";
import { irreplaceable } from "../../pulumi/irreplaceable";
import type { AnyMaster } from "../../ssh/anyMaster";
import { restoreRecord } from "../restore";
import type { Run } from "../run";
import { failedTo } from "../work/failedTo";
import { freeLostClaims } from "./freeLostClaims";
import { joinWorkers } from "./joinWorkers";
import { recordChanges } from "./recordChanges";

/**
 * A restored cluster admits only the pods of its network. This lets the others start, once all nodes have joined and have checked their
 * volumes. A rehearsal keeps its record, and starts them only if the user has asked for that.
 */
export function startRestoredPods(run: Run): Promise<void> {
    const { inputs, work, anyMaster, cluster: parent } = run;
    const record = inputs.restore?.record;
    if (record?.rehearsal) {
        // Like the keys, it outlives the hosts in a destroy.
        irreplaceable(
            "id",
            new pulumi.Stash(`${inputs.name}-${restoreRecord}`, { input: pulumi.secret(record) }, { parent }),
        );
    }
    const [{ recorded }, joined, freed] = [run.of(recordChanges), run.of(joinWorkers), run.of(freeLostClaims)];
    return run.afterChecks(async () => {
        const isDue = record && record.rehearsal?.startsWorkloads !== false && (await recorded).record.isRecorded;
        if (isDue && (await work.mayFollow(joined.all))) {
            await freed;
            await admitPods(anyMaster).catch(failedTo("let the restored pods start"));
        }
    });
}

/**
 * After each refused pod, a controller waits twice as long, up to 17 minutes. The controller manager forgets that when it loses its lease.
 * Source: k8s.io/client-go, util/workqueue (DefaultTypedControllerRateLimiter) and tools/leaderelection
 */
async function admitPods(master: AnyMaster): Promise<void> {
    const policy = `validatingadmissionpolicybinding,validatingadmissionpolicy ${heldPodsPolicy}`;
    if ((await master.kubectl(`delete ${policy} --ignore-not-found --output name`)).includes(heldPodsPolicy)) {
        const patch = JSON.stringify({ spec: { holderIdentity: "kubeadm-ha" } });
        await master
            .kubectl(`patch lease kube-controller-manager --namespace kube-system --patch "$(cat)"`, patch)
            .catch(() => {}); // without leader election, there is none
    }
}
