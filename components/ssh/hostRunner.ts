import { EventEmitter, setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "ssh2";
import type { FailedAt } from "./failure";
import { adviceOn, NoLogin, OtherHostKey, ofBastion, RefusedLogin } from "./loginFailure";
import { UnusableKey } from "./loginKey";
import { mayWorkWithoutOpenSsh, needsOpenSsh, startWithOpenSsh } from "./openSsh";
import {
    CommandFailed,
    type Connection,
    execute,
    type Listener,
    type Patience,
    SshClient,
    type Started,
    within,
} from "./sshClient";
import { stepTimeouts } from "./timeouts";

/** Milliseconds between two attempts to connect: each pause is half as long again as the one before. */
const pauses = { first: 100, longest: 5_000 };

/**
 * Number of refused logins until a host is given up. One that boots may refuse the first ones. But many hosts block an
 * address after five (fail2ban).
 */
const refusedLogins = 4;

/** Converts `dialErrorLimit` to a time. A host that refuses logins gets about as long as one that is off, but fewer attempts. */
const secondsPerAttempt = 3;

/** There was no login, so the command did not begin. */
export class NotReached extends Error {
    get failedAt(): FailedAt {
        return failedAtOf(this.cause as Error);
    }
}

/** What is known of a command before its login, too. */
export interface RunListener extends Listener {
    /** Receives the reason of each failed attempt to connect, if another one follows. */
    retries?(words: string): void;
    /** Is called after the login. */
    reached?(): void;
}

/** Runs commands on hosts, and waits for hosts that boot. */
export class HostRunner {
    private readonly ssh: SshClient;
    private readonly cancelling = new AbortController();
    /** Connections that have worked only with the SSH library. So a host refuses OpenSSH's client once, not in each step. */
    private readonly ofLibrary = new Set<string>();

    constructor(private readonly patience: Patience = stepTimeouts) {
        this.ssh = new SshClient(patience);
        setMaxListeners(0, this.cancelling.signal); // many hosts can boot at the same time
    }

    /**
     * Runs a command, and returns its stdout without the last line end.
     * @param timeout seconds for all attempts to log in together. Default: only their number is limited
     * @throws CommandFailed, NotReached, or a different Error that says why the connection broke
     */
    async run(
        to: Connection,
        command: string,
        stdin: string,
        listener: RunListener = {},
        timeout?: number,
    ): Promise<string> {
        const work = new EventEmitter();
        const read = (text: string): void => {
            work.emit("progress");
            listener.read?.(text);
        };
        const signal = timeout ? abortedAfter(timeout, this.cancelling.signal) : this.cancelling.signal;
        const start = () => this.start(to, command, stdin, { ...listener, read }, signal);
        const { ended, disconnect } = await this.untilStarted(to, start, listener, signal);
        listener.reached?.();
        const { command: limit } = this.patience;
        try {
            const stdout = await (limit ? unlessStuck(limit, ended, work) : ended);
            return stdout.trimEnd();
        } catch (error) {
            throw error instanceof CommandFailed
                ? error
                : new Error(`${to.host}: ${reasonOf(error)}`, { cause: error });
        } finally {
            disconnect();
        }
    }

    /** Gives up hosts that do not answer yet. Commands that run go on. */
    cancelWaiting(): void {
        this.cancelling.abort(new Error("the run was cancelled"));
    }

    /** Ends the connections to bastions. */
    close(): Promise<void> {
        return this.ssh.close();
    }

    private async start(
        to: Connection,
        command: string,
        stdin: string,
        listener: Listener,
        signal: AbortSignal,
    ): Promise<Started> {
        const withOpenSsh = () => startWithOpenSsh(to, command, stdin, listener, signal, this.patience);
        const withLibrary = (client: Client): Started => {
            if (signal.aborted) {
                client.destroy();
                throw signal.reason;
            }
            return { ended: execute(client, command, stdin, listener), disconnect: () => client.destroy() };
        };
        if (needsOpenSsh(to) && !this.ofLibrary.has(JSON.stringify(to))) {
            return withOpenSsh().catch(async (error) => withLibrary(await this.connectInstead(to, error, signal)));
        }
        const client = await this.ssh.connect(to).catch(unlessOfAlgorithms);
        return client ? withLibrary(client) : withOpenSsh();
    }

    /** Tries the SSH library after OpenSSH's client has failed. @throws that failure, if the library does no better */
    private async connectInstead(to: Connection, failure: Error, signal: AbortSignal): Promise<Client> {
        if (signal.aborted || !mayWorkWithoutOpenSsh(to, failure)) {
            throw failure;
        }
        try {
            const client = await this.ssh.connect(to);
            this.ofLibrary.add(JSON.stringify(to));
            return client;
        } catch (error) {
            if (!(error instanceof RefusedLogin)) {
                throw failure instanceof RefusedLogin ? failure : error;
            }
            if (failure instanceof RefusedLogin) {
                throw Object.assign(failure, { logins: 2 });
            }
            throw new RefusedLogin(failure.message);
        }
    }

    /** Tries again as often as `dialErrorLimit` allows. */
    private async untilStarted(
        to: Connection,
        start: () => Promise<Started>,
        listener: RunListener,
        signal: AbortSignal,
    ): Promise<Started> {
        const { host, dialErrorLimit: limit = 10 } = to;
        const secondsForRefusals = limit * secondsPerAttempt;
        let refused = 0;
        let answer: Error | undefined;
        for (let failures = 1, pause = pauses.first; ; failures++, pause = Math.min(pause * 1.5, pauses.longest)) {
            try {
                signal.throwIfAborted();
                return await this.unlessCancelled(start(), signal);
            } catch (error) {
                const reason = reasonOf(error);
                const isRefused = error instanceof RefusedLogin;
                refused += isRefused ? error.logins : 0;
                answer = error instanceof NoLogin ? error : answer;
                if (error instanceof UnusableKey || signal.aborted || failures > limit || refused >= refusedLogins) {
                    const attempts = failures > 1 ? ` in ${failures} attempts` : "";
                    // A host that has answered is not dead: it may block this machine now.
                    const cause = answer ?? (error as Error);
                    const what = ["login", "bastion"].includes(failedAtOf(cause))
                        ? `the login to ${host} has failed`
                        : `${host} was not reached`;
                    const reasons = cause === error ? reason : `${cause.message}; then: ${reason}`;
                    throw new NotReached(`${what}${attempts}: ${reasons}${adviceOn(reasons)}`, { cause });
                }
                const words = `${host} is not reached yet (attempt ${failures} of ${limit + 1}): ${reason}`;
                listener.retries?.(words);
                const rest = isRefused ? pauseAfterRefusal(refused, secondsForRefusals) * 1_000 : pause;
                await sleep(rest, undefined, { signal }).catch(() => {});
            }
        }
    }

    /** Rejects if the run is cancelled first, or the time is over. */
    private async unlessCancelled<T>(result: Promise<T>, signal: AbortSignal): Promise<T> {
        const waiting = new AbortController();
        const cancelled = new Promise<never>((_, reject) => {
            signal.addEventListener("abort", () => reject(signal.reason), { signal: waiting.signal });
        });
        return Promise.race([result, cancelled]).finally(() => waiting.abort());
    }
}

function abortedAfter(seconds: number, earlier: AbortSignal): AbortSignal {
    const timeout = new AbortController();
    setTimeout(() => timeout.abort(new Error(`the time limit of ${seconds} s is over`)), seconds * 1000).unref();
    return AbortSignal.any([earlier, timeout.signal]);
}

/** The words are those of ssh2 and of OpenSSH's client. */
function failedAtOf(error: Error): FailedAt {
    const isOfLogin = error instanceof NoLogin || error instanceof UnusableKey;
    const isOfKey =
        error instanceof OtherHostKey || /no matching host key|Host key verification failed/.test(error.message);
    if (!isOfLogin && !isOfKey) {
        return "connection";
    }
    if (ofBastion.has(error)) {
        return "bastion";
    }
    return isOfLogin ? "login" : "host-key";
}

/**
 * Seconds until the next login. The first pause is short, because a boot usually refuses logins only briefly. The others share the rest.
 * @param totalSeconds of all pauses until the host is given up
 */
function pauseAfterRefusal(refusals: number, totalSeconds: number): number {
    const count = refusedLogins - 1;
    const first = Math.min(totalSeconds / count, 15);
    return refusals === 1 ? first : (totalSeconds - first) / (count - 1);
}

/** OpenSSH's client has algorithms that the SSH library lacks, such as post-quantum key exchange. The words are ssh2's. */
function unlessOfAlgorithms(error: Error): undefined {
    if (!/Handshake failed: no matching (?!host key)/.test(error.message)) {
        throw error;
    }
}

/** An error with several addresses of a host has only a code. */
function reasonOf(error: unknown): string {
    const { message, code } = error as NodeJS.ErrnoException;
    return message || String(code);
}

/** A slow host keeps printing, and one that hangs does not. A login script in a loop would print forever. */
function unlessStuck(seconds: number, ended: Promise<string>, work: EventEmitter): Promise<string> {
    const words = "the command did not finish";
    return within(4 * seconds, "slow", words, within(seconds, "slow", words, ended, work));
}
