import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { upgradeContainerd } from "../../nodes/containerdUpgrade";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Worker } from "../../nodes/worker";

/** With `containerd.upgrade`, upgrades the nodes that an adopted cluster has brought along, one at a time. */
export function upgradeAdoptedContainerd(
    plan: ClusterPlan,
    masters: JoiningMaster[],
    workers: Worker[],
    after: pulumi.Resource[],
): void {
    if (plan.adopted && plan.upgradesContainerd) {
        const adopted = masters.filter(({ config }) => config.adopt);
        upgradeContainerd(adopted, workers, after);
    }
}
