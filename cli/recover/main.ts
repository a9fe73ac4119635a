import { confirm } from "../confirm";
import type { Stack } from "../stack/stack";
import { forgetLostCluster } from "./allLost";
import { recoverState } from "./lostState";
import { recover } from "./recover";
import { restore } from "./restore";

interface Options {
    from?: string;
    snapshot?: string;
    allLost?: boolean;
    state?: boolean;
    yes?: boolean;
}

export async function run(stack: Stack, { from, snapshot, allLost, state, yes }: Options): Promise<number> {
    const say = console.log;
    stack.clearInterruptedRun(say);
    const options = { stack, agreed: yes ? async () => true : confirm, say };
    if (state) {
        return recoverState(options);
    }
    if (allLost) {
        return forgetLostCluster(options);
    }
    return snapshot === undefined
        ? recover({ ...options, from: from as string })
        : restore({ ...options, from, snapshot });
}
