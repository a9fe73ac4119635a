import { mayEnd } from "./earlyEnd";
import { currentProgram, type Interceptor, interceptMonitor } from "./monitor";
import { hasLoggedErrors } from "./sdkCopies";

/** A process can run several programs. */
const guarded = new WeakSet<object>();

/**
 * Keeps a program that has failed, or has ended early, from telling the engine that it is complete. An inline program of the
 * Automation API does that before it reports the error of a promise. The engine would then delete each step that a refusal has held
 * back, and wipe the hosts. Source: Pulumi 3.279, sdk/nodejs/automation/server.ts
 */
export function deleteNothingAfterError(): void {
    guarded.add(currentProgram());
    interceptMonitor(["signalAndWaitForShutdown"], signalOnlySuccess);
}

const signalOnlySuccess: Interceptor<unknown, unknown> = (request, answer, send) =>
    guarded.has(currentProgram())
        ? // Node.js reports an unhandled rejection only after the pending promises.
          setImmediate(async () => (hasLoggedErrors() || !(await mayEnd()) ? answer(null) : send(request, answer)))
        : send(request, answer);
