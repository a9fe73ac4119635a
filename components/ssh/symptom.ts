import { withoutGreeting } from "./loginFailure";

/**
 * How a host has behaved when a command has failed.
 * - slow: it accepts connections, but the login or the command takes too long
 * - refused: it runs, but nothing listens at the port
 * - unreachable: it gives no sign of life
 */
export type Symptom = "slow" | "refused" | "unreachable";

/** A time limit of this program is over. */
export class TimedOut extends Error {
    constructor(
        message: string,
        readonly symptom: Symptom,
    ) {
        super(message);
    }
}

/** ssh2, OpenSSH's client and a bastion's sshd report only in words. The first line that matches decides. */
const wordsOfOthers: [RegExp, Symptom][] = [
    [/waiting for handshake|timed out during banner exchange/, "slow"],
    [/ECONNREFUSED|Connection refused/, "refused"],
    [/E(HOST|NET)UNREACH|ETIMEDOUT|timed out|No route to host/, "unreachable"],
];

export function symptomOf(error: Error): Symptom | undefined {
    if (error instanceof TimedOut) {
        return error.symptom;
    }
    const ofCause = error.cause instanceof Error ? symptomOf(error.cause) : undefined;
    const reason = withoutGreeting(error.message); // a banner can have any words
    return ofCause ?? wordsOfOthers.find(([words]) => words.test(reason))?.[1];
}
