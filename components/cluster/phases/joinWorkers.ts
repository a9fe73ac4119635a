import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import { allAtOnce } from "../../nodes/rollout";
import type { Worker } from "../../nodes/worker";
import type { Run } from "../run";
import { forgetLostNodes } from "./forgetLostNodes";
import { grantAccess } from "./grantAccess";
import { guardMissingData } from "./guardMissingData";
import { initializeCluster } from "./initializeCluster";
import { joinMasters } from "./joinMasters";
import { prepareWorkers } from "./prepareWorkers";
import { updateMasters } from "./updateMasters";

/** All new workers join at once, after the running masters are updated. Returns the joins of all nodes. */
export function joinWorkers(run: Run): Rollout<JoiningMaster | Worker> {
    const { initialized } = run.of(initializeCluster);
    const after = [initialized, ...run.of(forgetLostNodes).forgotten, run.of(updateMasters).ready, run.of(grantAccess)];
    const guarded = run.of(guardMissingData);
    const joined = allAtOnce(run.of(prepareWorkers), (worker) => worker.join([...after, ...guarded.before(worker)]));
    return joined.and(run.of(joinMasters));
}
