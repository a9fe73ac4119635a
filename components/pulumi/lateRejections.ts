/**
 * Turns off Node's PromiseRejectionHandledWarning, which would precede a refusal. The SDK reports a failed Output as an
 * unhandled rejection at once, and may wait for the same promise later. Node.js warns only if nothing listens to this event.
 */
export function allowLateHandlers(): void {
    process.on("rejectionHandled", () => {});
}
