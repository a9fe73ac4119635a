import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import { oneAtATime } from "../../nodes/rollout";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { forgetLostNodes } from "./forgetLostNodes";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";

/** Puts the next version beside the running one, on one master after another. Then `upgrade.before` runs. */
export function stageMasters(run: Run): Rollout<JoiningMaster> {
    const after = [...run.of(initializeCluster).compared, ...run.of(forgetLostNodes).forgotten];
    const { masters } = run.of(prepareControlPlane);
    const staged = oneAtATime(masters, (master, earlier) => master.stage([...after, ...earlier]));
    run.of(createKeys).gates.before(staged.all);
    return staged;
}
