import { log } from "@pulumi/pulumi";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { sdkCopies } from "./sdkCopies";

type Answer = (error: unknown) => void;

/** The program's connection to the engine. Older SDKs lack the call. */
interface Monitor {
    signalAndWaitForShutdown?(request: unknown, answer: Answer): unknown;
}

/** A process can run several programs. */
const guarded = new WeakSet<Monitor>();

/**
 * Keeps a program that has failed from telling the engine that it is complete. An inline program of the Automation API does that
 * before it reports the error of a promise. The engine would then delete each step that a refusal has held back, and wipe the hosts.
 * Source: Pulumi 3.279, sdk/nodejs/automation/server.ts
 */
export function deleteNothingAfterError(): void {
    const hasErrors = (): boolean => sdkCopies("log/index.js", log).some(([, copy]) => copy.hasErrors());
    for (const [, settings] of sdkCopies("runtime/settings.js", { getMonitor })) {
        const monitor = settings.getMonitor() as Monitor | undefined;
        const signal = monitor?.signalAndWaitForShutdown?.bind(monitor);
        if (monitor && signal && !guarded.has(monitor)) {
            guarded.add(monitor);
            // Node.js reports an unhandled rejection only after the pending promises.
            monitor.signalAndWaitForShutdown = (request, answer) =>
                setImmediate(() => (hasErrors() ? answer(null) : signal(request, answer)));
        }
    }
}
