import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isAuthorities } from "../../config/ssh/knownHosts";
import { agentOf, type Connection, hasKey, hopsOf } from "./connection";
import { lastWords, NoLogin, ofBastion, RefusedLogin, silentFailure, withGreeting } from "./loginFailure";
import { keyOfHop, unlockedKey } from "./loginKey";
import { begun, certificatesInAgent, OpenSshFiles } from "./openSshFiles";
import { isCertificate, keysOfAgent, startAgent } from "./sshAgent";
import { CommandFailed, Lines, type Listener, type Patience, type Started, within } from "./sshClient";
import { TimedOut } from "./symptom";

/** ssh logs this line before it sends a command. */
const authenticated = /^Authenticated to .*/m;

/** Whether only OpenSSH's client can log in. The SSH library has neither certificates nor hardware keys. */
export function needsOpenSsh(to: Connection): boolean {
    return hopsOf(to).some((hop) => {
        if (hop.openSsh || isAuthorities(hop.hostKey ?? "")) {
            return true;
        }
        return hasKey(hop)
            ? certificatesInAgent(hop).length > 0
            : keysOfAgent(agentOf(hop)).some((key) => isCertificate(key) || key.type.startsWith("sk-"));
    });
}

/**
 * Whether the SSH library may log in where OpenSSH's client has failed with a `privateKey`. A certificate does not have to
 * be needed, and only the library offers the keys of the user's agent after that key.
 */
export function mayWorkWithoutOpenSsh(to: Connection, error: Error): boolean {
    const hops = hopsOf(to);
    if (hops.some(({ openSsh, hostKey = "" }) => openSsh?.identityFiles || isAuthorities(hostKey))) {
        return false;
    }
    return error instanceof RefusedLogin
        ? hops.some((hop) => hasKey(hop) && keysOfAgent(agentOf(hop)).length > 0)
        : /spawn ssh\S* ENOENT/.test(error.message);
}

/**
 * Logs in with the program `ssh`, and starts a command.
 * @param cancelled ends a login, but no command
 * @throws RefusedLogin, or a different Error with the reason why there was no login
 */
export async function startWithOpenSsh(
    to: Connection,
    command: string,
    stdin: string,
    listener: Listener,
    cancelled: AbortSignal,
    patience: Patience,
): Promise<Started> {
    const hops = hopsOf(to);
    const folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-ssh-"));
    const files = new OpenSshFiles(folder, hops);
    const remove = () => rmSync(folder, { recursive: true, force: true });
    const agents: (() => void)[] = [];
    try {
        files.write(patience);
        for (const [index, hop] of hops.entries()) {
            const [socket, key] = [files.ownAgentOf(index), keyOfHop(hop)];
            if (socket && key) {
                agents.push(await startAgent(socket, unlockedKey(key)));
            }
        }
        cancelled.throwIfAborted();
        const { loggedIn, ended, exited, disconnect, greeting } = run(files, command, stdin, listener);
        cancelled.addEventListener("abort", disconnect);
        try {
            await within(patience.login * hops.length, "slow", "the login did not finish", loggedIn);
        } catch (error) {
            disconnect();
            await exited;
            // The login may have ended at the last moment. Then the command may have begun, and must not be tried again.
            if (!authenticated.test(files.logOf(0))) {
                throw failureOf(hops, files, error as Error, greeting());
            }
        } finally {
            cancelled.removeEventListener("abort", disconnect);
        }
        const removed = ended.finally(remove);
        removed.catch(() => {}); // in a cancelled run, nobody waits for it
        return { ended: removed, disconnect };
    } catch (error) {
        remove();
        throw error;
    } finally {
        for (const end of agents) {
            end();
        }
    }
}

function run(files: OpenSshFiles, command: string, stdin: string, listener: Listener) {
    // ssh runs LocalCommand and ProxyCommand with the user's shell.
    const ssh = spawn("ssh", [...files.argumentsOf(0), command], { env: { ...process.env, SHELL: "/bin/sh" } });
    ssh.stdin.on("error", () => {}); // the command may end before it has read everything
    ssh.stdin.end(stdin);
    let [stdout, greeting, last] = ["", "", ""];
    let isBegun = false;
    ssh.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    ssh.stdout.on("data", (text: string) => listener.read?.(text));
    const loggedIn = new Promise<void>((resolve, reject) => {
        const lines = new Lines((line) => {
            if (isBegun) {
                last = line.trim() || last;
                listener.hear?.(line);
            } else if (line.endsWith(begun)) {
                isBegun = true;
                resolve();
            } else {
                greeting += `${line}\n`;
            }
        });
        ssh.stderr.setEncoding("utf8").on("data", (text: string) => lines.add(text));
        ssh.on("error", ({ message }) => reject(new Error(`this login needs OpenSSH's program ssh (${message})`)));
        ssh.on("close", () => {
            lines.end();
            reject(new Error("no answer"));
        });
    });
    const ended = new Promise<string>((resolve, reject) => {
        ssh.on("close", (status) => {
            if (status === 0) {
                resolve(stdout);
            } else if (status === 255 || status === null) {
                reject(new Error(`the connection broke: ${complaintsIn(files.logOf(0)) || last || "no answer"}`));
            } else {
                reject(new CommandFailed(last || silentFailure(status, stdout)));
            }
        });
    });
    ended.catch(() => {}); // without a login, nobody waits for it
    const exited = new Promise((resolve) => ssh.on("exit", resolve).on("error", resolve));
    return { loggedIn, ended, exited, disconnect: () => void ssh.kill(), greeting: () => greeting };
}

/** If a bastion fails, the hops behind it only find their connection closed. So the first complaint on the way counts. */
function failureOf(hops: Connection[], files: OpenSshFiles, otherwise: Error, greeting: string): Error {
    const logs = hops.map((_, index) => files.logOf(index));
    const index = logs.map((log) => complaintsIn(log) !== "").lastIndexOf(true);
    const where = index > 0 ? `the bastion ${hops[index].host}: ` : "";
    const cause = index < 0 ? otherwise : undefined;
    const complaint = cause?.message ?? where + complaintsIn(logs[index]);
    const isRefused = logs.some((log) => log.includes("SSH2_MSG_NEWKEYS received") && !authenticated.test(log));
    // Behind a bastion, a host that is off times out with the same words. So the log must show a sign of the host itself.
    const isLate = cause instanceof TimedOut || complaint.includes("timed out");
    const isSlow = isLate && /Connection established|Remote protocol version/.test(logs[0]);
    const isTurnedAway = logs[0].includes("kex_exchange_identification: banner line");
    const Kind = isRefused ? RefusedLogin : isSlow || isTurnedAway ? NoLogin : Error;
    const failure = new Kind(withGreeting(complaint, greeting), cause && { cause });
    if (index > 0) {
        ofBastion.add(failure);
    }
    return failure;
}

/** Leaves out the progress, the advice on our temporary known_hosts file, and all that has not prevented the login. */
function complaintsIn(log: string): string {
    const noise =
        /^(debug\d:|OpenSSH_|no such identity|Transferred: |Bytes per second|Killed by|Add correct|Offending| {2})/;
    const rest = log.split(authenticated).at(-1) as string;
    const lines = rest.split("\n").filter((line) => !noise.test(line) && !line.startsWith("Please contact"));
    return lastWords(lines.join("\n"));
}
