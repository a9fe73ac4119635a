import type { Symptom } from "./symptom";

/**
 * How far a command has come.
 * - connection: no SSH server answers at the address
 * - bastion: its bastion refuses the login or has another key, so nothing is known of the host
 * - host-key: one answers, but with another key, so it may be another machine
 * - login: the host or sudo refuses the login or is too slow for it, or this machine cannot use its key
 * - command: the login has worked, but the command has failed or has not finished
 */
export type FailedAt = "connection" | "bastion" | "host-key" | "login" | "command";

export interface Failure {
    /** The reason, with what the host has said. */
    failed: string;
    failedAt: FailedAt;
    sshSymptom?: Symptom;
    /** The complete lines of a report that has begun. */
    partial?: string;
}

/** Whether a step's explanation of its failure begins with this line (explain_failure in hosts/lib/core/say.sh). */
export function beginsExplanation(line: string): boolean {
    return /^\S+: step \S+ (failed|did not finish)/.test(line);
}

/** Whether the machine of the last run seems to be gone. Only for such a host is `lost: true` good advice. */
export function mayBeLost(failedAt: FailedAt): boolean {
    return failedAt === "connection" || failedAt === "host-key";
}

/** Whether the host seems to run. A recovery must not take it for lost. */
export function seemsToRun(failedAt: FailedAt): boolean {
    return failedAt === "login" || failedAt === "command";
}

/** Completes the sentence "HOST …". */
export function failedAtInWords(failedAt: FailedAt): string {
    const words = {
        connection: "does not answer",
        bastion: "is behind a bastion that allows no login",
        "host-key": "has another host key",
        login: "allows no login",
        command: "answers with an error",
    };
    return words[failedAt];
}
