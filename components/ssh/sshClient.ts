import type { EventEmitter } from "node:events";
import { connect as connectTo, type Socket } from "node:net";
import { type AnyAuthMethod, Client, type ClientChannel, type ConnectConfig } from "ssh2";
import { hostAndPortOf } from "../../config/schema/formats";
import { fingerprint, parseHostKey, usableTypes } from "../../config/schema/hostKey";
import { agentOf, type Connection } from "./connection";
import { NoLogin, OtherHostKey, ofBastion, RefusedLogin, silentFailure, withGreeting } from "./loginFailure";
import { keyOfHop } from "./loginKey";
import { type Symptom, TimedOut } from "./symptom";

export type { Connection };

/** Seconds. */
export interface Patience {
    /** Until the TCP connection is open. */
    connect: number;
    /** From then until the end of the login. */
    login: number;
    /** From then until the command has ended. Up to four times as long while it prints to stdout. Default: no limit. */
    command?: number;
}

/** What is known of a command while it runs. */
export interface Listener {
    /** Receives each line of stderr. */
    hear?(line: string): void;
    /** Receives stdout, in pieces. */
    read?(text: string): void;
}

/** A command that runs on a host. */
export interface Started {
    /** Its stdout. Rejects if it fails. */
    ended: Promise<string>;
    disconnect(): void;
}

/** Milliseconds between two questions whether the host still answers, and their number until the connection is given up. */
const alive = { keepaliveInterval: 15_000, keepaliveCountMax: 10 };

/**
 * Connects to hosts. All hosts behind a bastion share one connection to it. So its sshd does not refuse some of them
 * (MaxStartups in sshd_config).
 */
export class SshClient {
    private readonly bastions = new Map<string, Promise<Client>>();

    constructor(private readonly patience: Patience) {}

    /** Connects and logs in. @throws Error that says why the host was not reached */
    async connect({ proxy, ...to }: Connection): Promise<Client> {
        const login = this.loginOf(to);
        const sock = await (proxy ? this.through(proxy as Connection, to) : this.reach(to));
        const expected = parseHostKey(to.hostKey ?? "");
        let shown = "";
        const hostVerifier = (key: Buffer) => {
            shown = key.toString("base64");
            return shown === expected?.key;
        };
        const algorithms = expected && { algorithms: { serverHostKey: [expected.type as "ssh-ed25519"] } };
        try {
            return await open({ ...login, ...algorithms, hostVerifier, sock });
        } catch (error) {
            if (!expected || shown === "" || shown === expected.key) {
                throw error;
            }
            const other = fingerprint({ type: expected.type, key: shown });
            const words = `shows ${expected.type} ${other}, expected was ${fingerprint(expected)}`;
            throw new OtherHostKey(`ssh: host key mismatch: ${hostAndPortOf(to.host, to.port ?? 22)} ${words}`);
        }
    }

    /** Returns the key that the host shows, and ends the connection before the login. */
    async keyOf({ proxy, ...to }: Connection): Promise<string> {
        const sock = await (proxy ? this.through(proxy as Connection, to) : this.reach(to));
        return new Promise<string>((resolve, reject) => {
            const hostVerifier = (key: Buffer): boolean => {
                // It begins with its type: RFC 4253, section 6.6.
                resolve(`${key.toString("ascii", 4, 4 + key.readUInt32BE())} ${key.toString("base64")}`);
                return false;
            };
            const algorithms = { serverHostKey: usableTypes as "ssh-ed25519"[] };
            open({ username: "none", readyTimeout: this.patience.login * 1000, algorithms, hostVerifier, sock }).catch(
                reject,
            );
        }).finally(() => sock.destroy());
    }

    /** Ends the connections to bastions. */
    async close(): Promise<void> {
        const open = [...this.bastions.values()];
        this.bastions.clear(); // a later command connects again
        for (const bastion of await Promise.allSettled(open)) {
            if (bastion.status === "fulfilled") {
                bastion.value.end();
            }
        }
    }

    private reach({ host, port = 22 }: Connection): Promise<Socket> {
        // A name can have addresses of both families. Node's default is too short for a distant host.
        const socket = connectTo({ host, port, noDelay: true, autoSelectFamilyAttemptTimeout: 2_000 });
        const opened = new Promise<Socket>((resolve, reject) => {
            socket.once("connect", () => resolve(socket)).once("error", reject);
        });
        return within(this.patience.connect, "unreachable", "the host did not answer", opened).catch((error) => {
            socket.destroy();
            throw error;
        });
    }

    private async through(proxy: Connection, { host, port = 22 }: Connection): Promise<ClientChannel> {
        const client = await this.bastion(proxy);
        const opened = new Promise<ClientChannel>((resolve, reject) => {
            client.forwardOut("127.0.0.1", 0, host, port, (error, channel) =>
                error ? reject(error) : resolve(channel),
            );
        });
        const words = "the bastion did not reach the host";
        return within(this.patience.connect, "unreachable", words, opened).catch((error) => {
            // Otherwise it would occupy one of the host's places for logins (MaxStartups in sshd_config).
            opened.then((channel) => channel.close()).catch(() => {});
            throw error;
        });
    }

    private bastion(connection: Connection): Promise<Client> {
        const key = JSON.stringify(connection);
        const known = this.bastions.get(key);
        if (known) {
            return known;
        }
        const connected = this.connect(connection).catch((error: NodeJS.ErrnoException) => {
            const Kind = [RefusedLogin, NoLogin, OtherHostKey].find((kind) => error instanceof kind) ?? Error;
            const failure = new Kind(`the bastion ${connection.host}: ${error.message || error.code}`, {
                cause: error,
            });
            ofBastion.add(failure);
            throw failure;
        });
        this.bastions.set(key, connected);
        const forget = (): boolean => this.bastions.get(key) === connected && this.bastions.delete(key);
        connected.then((client) => client.on("close", forget), forget);
        return connected;
    }

    private loginOf(to: Connection): ConnectConfig {
        const { user = "root" } = to;
        const key = keyOfHop(to);
        const agent = agentOf(to);
        const logins: AnyAuthMethod[] = [
            ...(key ? [{ type: "publickey" as const, username: user, key }] : []),
            ...(agent ? [{ type: "agent" as const, username: user, agent }] : []),
        ];
        return {
            ...alive,
            username: user,
            readyTimeout: this.patience.login * 1000,
            authHandler: logins,
        };
    }
}

function open(config: ConnectConfig): Promise<Client> {
    const client = new Client();
    return new Promise((resolve, reject) => {
        let hasKeys = false;
        let greeting = "";
        // A tunnel to a machine that is off also accepts a connection, but closes it without a word.
        const fail = (words: string, isSlow = false): void => {
            const Kind = hasKeys ? RefusedLogin : isSlow || greeting.trim() ? NoLogin : Error;
            reject(new Kind(withGreeting(words, greeting)));
        };
        client
            .on("handshake", () => {
                hasKeys = true;
                greeting = "";
            })
            .on("banner", (text) => (greeting += text))
            .on("ready", () => resolve(client))
            .on("error", (error) => {
                // After a refusal of the SSH agent, the client tries the next key.
                if (error.level !== "agent") {
                    fail(error.message, error.level === "client-timeout");
                }
            });
        client.on("close", () => fail("the host closed the connection before the login"));
        client.connect(config);
        // An sshd that turns a connection away can say why instead of its version.
        config.sock?.once("data", (data: Buffer) => (greeting += data.toString().split("SSH-")[0]));
    });
}

/** The error of a command that ran and failed: the last line of its stderr. */
export class CommandFailed extends Error {}

/**
 * Runs a command, and returns its stdout.
 * @throws CommandFailed, or a different Error if the connection breaks
 */
export function execute(client: Client, command: string, stdin: string, listener: Listener): Promise<string> {
    return new Promise((resolve, reject) => {
        client.on("close", () => reject(new Error("the connection broke")));
        client.exec(command, (error, channel) => {
            if (error) {
                reject(error);
                return;
            }
            let stdout = "";
            let last = "";
            const lines = new Lines((line) => {
                last = line.trim() || last;
                listener.hear?.(line);
            });
            channel.setEncoding("utf8").on("data", (text: string) => (stdout += text));
            channel.on("data", (text: string) => listener.read?.(text));
            channel.stderr.setEncoding("utf8").on("data", (text: string) => lines.add(text));
            channel.on("close", (status?: number | null) => {
                lines.end();
                if (status === 0) {
                    resolve(stdout);
                } else {
                    reject(
                        typeof status === "number"
                            ? new CommandFailed(last || silentFailure(status, stdout))
                            : new Error(
                                  "the session was ended; if the step was quiet for long, look for ChannelTimeout in sshd_config",
                              ),
                    );
                }
            });
            channel.end(stdin);
        });
    });
}

/** Splits text into lines while it arrives. */
export class Lines {
    private rest = "";

    constructor(private readonly hear: (line: string) => void) {}

    add(text: string): void {
        const lines = (this.rest + text).split("\n");
        this.rest = lines.pop() as string;
        lines.forEach(this.hear);
    }

    /** Passes on a last line without a line end. */
    end(): void {
        if (this.rest) {
            this.hear(this.rest);
        }
    }
}

/** Rejects if the result takes longer. The time starts again with each "progress" event of `work`. */
export function within<T>(
    seconds: number,
    symptom: Symptom,
    words: string,
    result: Promise<T>,
    work?: EventEmitter,
): Promise<T> {
    let timer: NodeJS.Timeout;
    const late = new Promise<never>((_, reject) => {
        timer = setTimeout(() => reject(new TimedOut(`${words} within ${seconds} s`, symptom)), seconds * 1000);
    });
    work?.on("progress", () => timer.refresh());
    return Promise.race([result, late]).finally(() => clearTimeout(timer));
}
