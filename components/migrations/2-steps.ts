// What the steps of 0.1.0 have left in the state.

/** The resource that keeps an adopted cluster's PKI has read it itself, and so has it as its stdout. */
export function keptPki(stdout: string | undefined, stdin: string | undefined): string {
    return stdout || (stdin ?? "");
}

/** The steps of a lost host have kept their deletes. A state with the record of a change has been updated since. */
export function mayHaveStaleDeletes(changes: { attempt: number }): boolean {
    return changes.attempt === 0;
}
