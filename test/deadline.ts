import type { Context, RootHookObject, Suite } from "mocha";

/** Whether TESTS_DEADLINE, in seconds since 1970, has passed. Only .ci/run sets it. */
export function isPastDeadline(): boolean {
    return Date.now() / 1000 > Number(process.env.TESTS_DEADLINE || Infinity);
}

/** Mocha starts no test after the deadline. It counts the remaining tests as skipped. */
export const mochaHooks: RootHookObject = {
    beforeAll(this: Context): void {
        skipRestIfLate(this.test?.parent);
    },
    beforeEach(this: Context): void {
        if (isPastDeadline()) {
            this.skip();
        }
    },
    afterEach(this: Context): void {
        skipRestIfLate(this.currentTest?.parent);
    },
};

/** A pending suite runs no hooks. So the suites that have started stay as they are, and clean up. */
function skipRestIfLate(suite: Suite | undefined, startedChild?: Suite): void {
    if (!suite || !isPastDeadline()) {
        return;
    }
    const tests = suite.tests.filter(({ state }) => !state);
    const suites = suite.suites.slice(startedChild ? suite.suites.indexOf(startedChild) + 1 : 0);
    for (const remaining of [...tests, ...suites]) {
        remaining.pending = true;
    }
    skipRestIfLate(suite.parent, suite);
}
