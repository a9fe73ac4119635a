// Is loaded before Pulumi's SDK. It leaves out what takes a third of the time of program.js, and does nothing for it: TypeScript,
// source maps, the Automation API, and the stack that the SDK formats for each promise.
const Module = require("node:module");

delete process.env.PULUMI_NODEJS_TYPESCRIPT;
const unused = /^source-map-support|^\.\/automation$|^\.\/closure\/(serializeClosure|codePaths)$/;
const load = Module._load;
Module._load = (name, ...rest) => (unused.test(name) ? { install() {} } : load(name, ...rest));
Error.stackTraceLimit = 1;
