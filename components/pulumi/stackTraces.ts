/**
 * Removes the stack traces that the SDK collects for every registration and every promise. They took a third of a large
 * program's time, and 2 KB of state for each resource. The SDK collects them in errors without a message. Errors with a
 * message keep their trace.
 */
export function traceErrorsOnly(): void {
    const prepare = Error.prepareStackTrace;
    Error.prepareStackTrace = (error, frames) => (error.message === "" ? String(error) : prepare(error, frames));
}
