/**
 * The step tests and unit tests that `npm test` leaves to the stage "slow" of `npm run test:integration`.
 * Their tests with the tag @points run in the stage "steps" instead, at all points.
 */
export const slowTests: string[] = [
    "test/steps/!(join|leave|wipe).test.ts",
    "test/unit/components/changeMarks.test.ts",
    "test/unit/scripts.test.ts",
    "test/unit/components/hostScripts.test.ts",
    "test/unit/cli.test.ts",
    "test/unit/support/deadline.test.ts",
];
