// What the steps of 0.1.0 have left in the state.

/** The resource that keeps an adopted cluster's PKI has read it itself, and so has it as its stdout. */
export function keptPki(stdout: string | undefined, stdin: string | undefined): string {
    return stdout || (stdin ?? "");
}
