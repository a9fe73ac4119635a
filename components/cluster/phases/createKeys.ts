import * as pulumi from "@pulumi/pulumi";
import type { SnapshotKeys } from "../../etcd/snapshotStore";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { listFile } from "../../hostFiles/delivery";
import type { BroughtKeys } from "../../hostFiles/encryptionConfiguration";
import type { ClusterContext } from "../../nodes/clusterContext";
import { UpgradeGates } from "../../nodes/upgradeGates";
import { encryptionKeys } from "../../pki/encryptionKeys";
import { Pki } from "../../pki/pki";
import type { HostStep } from "../../ssh/hostStep";
import { Adoption } from "../adoption";
import { rollbackAttempts } from "../plan/rollback";
import type { Run } from "../run";
import { AdoptionGuard } from "../work/adoptionGuard";
import { createMachines } from "../work/machines";
import { restoredFiles } from "../work/restoredFiles";
import { keepRestoreKeys } from "../work/restoreKeys";
import { recordChanges } from "./recordChanges";

/** What the components of all hosts share. */
export interface SharedResources extends ClusterContext {
    /** The administrator's, a secret. */
    kubeconfig: pulumi.Output<string>;
    /** Only in an adopted cluster: the steps that fail if something prevents the adoption. */
    inspected?: HostStep[];
    /** Only if the cluster has had `snapshots.s3`. */
    snapshotKeys?: SnapshotKeys;
}

/** Creates the PKI and the encryption keys, or reads those of an adopted or recovered cluster. */
export function createKeys(run: Run): SharedResources {
    const { name, plan, access, recovery, etcdClientKey, previous } = run.inputs;
    const { cluster: parent, child, firstMaster, runner } = run;
    const { broughtKeys } = run.runPlan;
    const allowed = new AdoptionGuard(run).beforeSteps();
    const passed = run.work.start(allowed.then(() => keepBroughtKeys(name, broughtKeys, parent)));
    // Every step needs the id.
    const clusterId = firstMaster.id.result.apply((id) => passed.then(() => id));
    const forSteps = { cluster: name, clusterId, plan, access, runner };
    const adoption = plan.adopted ? new Adoption(`${name}-adoption`, forSteps, child) : undefined;
    const importFrom = plan.adoption ? { checked: passed } : adoption?.source;
    const former = { recovered: recovery?.pki(plan.pki.generation, parent), recoveredUntil: recovery?.facts.until };
    const pki = new Pki(`${name}-pki`, { plan, etcdClientKey, importFrom, ...former }, child);
    const kubeconfig = pki.adminKubeconfig(plan.endpoint);
    const recovered = (generation: number): string | undefined => recovery?.encryptionKey(generation, parent);
    const encryption = encryptionKeys(name, plan, child, recovered, broughtKeys);
    const restoreKeys = keepRestoreKeys(run, encryption);
    return {
        ...forSteps,
        existing: previous,
        wholeCluster: firstMaster.id,
        inspected: adoption?.inspected,
        planned: run.planned,
        records: run.records,
        waits: run.of(recordChanges).waits,
        pki,
        kubeconfig,
        gates: new UpgradeGates(name, plan, kubeconfig, child),
        machines: createMachines(run),
        revertedRollbacks: revertedRollbacksFile(run),
        encryption,
        restoreKeys: restoreKeys.files,
        snapshotKeys: restoreKeys.ofSnapshots && { ...restoreKeys.ofSnapshots, pki: pki.signing },
        restored: restoredFiles(run, restoreKeys),
    };
}

/** Saves the encryption keys that an adopted cluster has brought along. */
function keepBroughtKeys(cluster: string, keys: BroughtKeys | undefined, parent: pulumi.Resource): void {
    if (keys) {
        new pulumi.Stash(`${cluster}-brought-encryption-keys`, { input: pulumi.secret(keys) }, { parent });
    }
}

/**
 * Makes the steps that change versions run when the stack returns to the newer one. If the engine was killed, a node may have gone back
 * without a trace in the state.
 */
function revertedRollbacksFile({ plan, previous }: Run): DeliveredFile[] {
    const { reverted } = rollbackAttempts(plan, previous);
    return reverted > 0 ? [listFile("reverted-rollbacks", [`${reverted}`])] : [];
}
