/** Import path of version 0.1.0 (docs/interface.md). */
export { traceErrorsOnly } from "./pulumi/stackTraces";
