const { availableParallelism } = require("node:os");

// mocha adds `spec` to the files on its command line, so it is set only if there are none.
const namesFiles = process.argv.slice(2).some((word) => /(^|\/)test\/|\.ts$/.test(word));
const stepAndUnitTests = {
    spec: ["test/steps/*.test.ts", "test/unit/**/*.test.ts"],
    parallel: true,
    jobs: Math.min(availableParallelism(), 8),
};

module.exports = {
    require: ["tsx/cjs", require.resolve("./test/deadline.ts")],
    timeout: 60_000,
    extension: ["ts"],
    "fail-zero": true,
    ...(namesFiles ? {} : stepAndUnitTests),
};
