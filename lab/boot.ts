import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Outcome } from "./run";

/** Boot time after which a host counts as faulty. A busy machine boots eight hosts at once in a few seconds. */
const bootLimitMs = 90_000;

/**
 * Resolves when an SSH server answers at the address, or when `givenUp` aborts.
 * `slowness`: the host gets this many times the usual time.
 */
export async function sshAnswers(address: string, givenUp: AbortSignal, slowness: number): Promise<void> {
    const limitMs = bootLimitMs * slowness;
    const deadline = Date.now() + limitMs;
    while (!(await greets(address, 1000 * slowness)) && !givenUp.aborted) {
        if (Date.now() > deadline) {
            throw new Error(`${address} does not answer on port 22 after ${limitMs / 1000} s.`);
        }
        await sleep(50 * slowness);
    }
}

/**
 * Waits until the host has booted. Returns "running", or the state and the failed units ("degraded: nginx.service
 * failed").
 * `ssh` runs a command on the host.
 */
export async function bootResult(ssh: (command: string) => Promise<Outcome>): Promise<string> {
    const { stdout, stderr } = await ssh(
        "systemctl is-system-running --wait; systemctl list-units --failed --plain --no-legend",
    );
    if (stdout.trim() === "") {
        throw new Error(`A host answers on port 22, but the SSH login fails: ${stderr.trim()}`);
    }
    const [state, ...failed] = stdout.trim().split("\n");
    const units = failed.map((line) => line.split(" ")[0]);
    return units.length > 0 ? `${state}: ${units.join(", ")} failed` : state;
}

function greets(address: string, limitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
        const socket = connect({ host: address, port: 22 });
        const finish = (result: boolean) => {
            socket.destroy();
            resolve(result);
        };
        socket.setTimeout(limitMs, () => finish(false));
        socket.on("error", () => finish(false));
        socket.on("close", () => finish(false));
        socket.on("data", (data) => finish(data.toString().startsWith("SSH-")));
    });
}
