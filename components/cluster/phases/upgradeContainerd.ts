import { oneAtATime } from "../../nodes/rollout";
import type { Run } from "../run";
import { joinWorkers } from "./joinWorkers";
import { prepareControlPlane } from "./prepareControlPlane";
import { prepareWorkers } from "./prepareWorkers";
import { setBackEnds } from "./setBackEnds";

/** With `containerd.upgrade`, upgrades containerd 1.x on the nodes that an adopted cluster has brought along, one at a time. */
export function upgradeContainerd(run: Run): void {
    if (run.plan.adopted && run.plan.upgradesContainerd) {
        const masters = run.of(prepareControlPlane).masters.filter(({ config }) => config.adopt);
        const after = [...run.of(joinWorkers).all, ...run.of(setBackEnds)];
        const upgraded = oneAtATime(masters, (master, earlier) => master.upgradeContainerd([...after, ...earlier]));
        oneAtATime(run.of(prepareWorkers), (worker, earlier) =>
            worker.upgradeContainerd([...after, ...upgraded.all, ...earlier]),
        );
    }
}
