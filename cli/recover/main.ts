import { confirm } from "../confirm";
import type { Stack } from "../stack/stack";
import { forgetLostCluster } from "./allLost";
import { recoverFromBucket } from "./fromBucket";
import { recoverState } from "./lostState";
import { recover } from "./recover";
import { restore } from "./restore";

interface Options {
    from?: string;
    snapshot?: string;
    allLost?: boolean;
    state?: boolean;
    key?: string;
    rehearse?: string;
    startWorkloads?: boolean;
    yes?: boolean;
}

export async function run(stack: Stack, given: Options): Promise<number> {
    const { from, snapshot, allLost, state, key, rehearse, startWorkloads, yes } = given;
    const say = console.log;
    stack.clearInterruptedRun(say);
    const options = { stack, agreed: yes ? async () => true : confirm, say };
    if (state) {
        return recoverState(options);
    }
    if (key !== undefined) {
        return recoverFromBucket({ ...options, key, snapshot, rehearse, startWorkloads });
    }
    if (allLost) {
        return forgetLostCluster({ ...options, snapshot });
    }
    return snapshot === undefined
        ? recover({ ...options, from: from as string })
        : restore({ ...options, from, snapshot });
}
