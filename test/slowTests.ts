/** The unit tests that `npm test` leaves to the stage "slow" of `npm run test:integration`. */
export const slowTests: string[] = [
    "test/unit/components/changeMarks.test.ts",
    "test/unit/scripts.test.ts",
    "test/unit/components/hostScripts.test.ts",
    "test/unit/cli.test.ts",
    "test/unit/support/deadline.test.ts",
];
