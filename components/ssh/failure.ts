/**
 * How far a command has come.
 * - connection: no SSH server answers at the address
 * - host-key: one answers, but with another key, so it may be another machine
 * - login: the host, its bastion or sudo refuses the login or is too slow for it, or this machine cannot use its key
 * - command: the login has worked, but the command has failed or has not finished
 */
export type FailedAt = "connection" | "host-key" | "login" | "command";

export interface Failure {
    /** The reason, with what the host has said. */
    failed: string;
    failedAt: FailedAt;
    /** The complete lines of a report that has begun. */
    partial?: string;
}

/** Whether there is no sign that the machine of the last run is still there. Only such a host may be taken for lost. */
export function mayBeLost(failedAt: FailedAt): boolean {
    return failedAt === "connection" || failedAt === "host-key";
}

/** Completes the sentence "HOST …". */
export function failedAtInWords(failedAt: FailedAt): string {
    const words = {
        connection: "does not answer",
        "host-key": "has another host key",
        login: "allows no login",
        command: "answers with an error",
    };
    return words[failedAt];
}
