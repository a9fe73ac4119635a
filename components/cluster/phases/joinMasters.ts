import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import { allAtOnce, oneAtATime } from "../../nodes/rollout";
import type { Run } from "../run";
import { forgetLostNodes } from "./forgetLostNodes";
import { guardMissingData } from "./guardMissingData";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { updateMasters } from "./updateMasters";

/**
 * Adopts one running master after another, while all new ones join. These become members of etcd in the order of their names:
 * their hosts see to that (hosts/steps/join.sh).
 */
export function joinMasters(run: Run): Rollout<JoiningMaster> {
    const { masters } = run.of(prepareControlPlane);
    const { initialized } = run.of(initializeCluster);
    const after = [initialized, ...run.of(forgetLostNodes).forgotten, ...run.of(updateMasters).updated.all];
    const guarded = run.of(guardMissingData);
    const adopted = masters.filter(({ config }) => config.adopt);
    const others = masters.filter(({ config }) => !config.adopt);
    return oneAtATime(adopted, (master, earlier) => master.join([...after, ...earlier])).and(
        allAtOnce(others, (master) => master.join([...after, ...guarded.before(master)])),
    );
}
