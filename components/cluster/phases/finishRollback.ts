import * as pulumi from "@pulumi/pulumi";
import { rollBackFrom } from "../../../config/upgradePolicy";
import { masterVersions } from "../plan/versionSkew";
import type { Run } from "../run";
import { recordChanges } from "./recordChanges";

/** Says what is left to do, at the end of the run that takes the last master back. @throws RunError if pods are still stuck */
export async function finishRollback(run: Run): Promise<void> {
    const { plan, previous, cluster } = run;
    const { waits, recorded } = run.of(recordChanges);
    const from = rollBackFrom(plan);
    if (from && masterVersions(plan, previous).includes(from)) {
        await pulumi.log.info(
            `The cluster is back on Kubernetes ${plan.kubernetesVersion}. Remove upgrade.rollBackFrom and upgrade.acceptLoss, and run 'pulumi up'.`,
            cluster,
        );
    }
    if ((await recorded).rollouts?.upgrade.isWayBack) {
        await waits.wayBack.finish(plan.kubernetesVersion);
    }
}
