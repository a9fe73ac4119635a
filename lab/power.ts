import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { contentOf } from "./contentOf";
import { slownessOf } from "./labFolder";
import { belongsTo, isSupervised } from "./processes";

/** Signal for a clean power-off in systemd: SIGRTMIN+4, which has no name in Node. */
const powerOffSignal = 38;
/**
 * Pods and services get 10 s each to end (see rootfs/customize.sh). If it takes longer than this, one of them hangs.
 */
const shutdownLimitMs = 120_000;
/** A killed process that waits for a busy disk ends only after the disk has answered. */
const powerCutLimitMs = 60_000;

/** Identifies a host: the lab's name, the lab's folder, the host's name. */
export interface HostPlace {
    lab: string;
    folder: string;
    host: string;
}

/**
 * Starts the host's supervisor, which starts the host and keeps running after this process has ended.
 * `env`: see scriptEnvironment. `failed` rejects when the host is off again, and never resolves.
 */
export function switchOn({ folder, host }: HostPlace, env: NodeJS.ProcessEnv): { failed: Promise<never> } {
    const log = join(folder, "hosts", host, "run", "supervisor.log");
    const output = openSync(log, "a");
    const supervisor = spawn(join(folder, "scripts", "supervise.sh"), [host], {
        cwd: "/",
        env,
        detached: true,
        stdio: ["ignore", output, output],
    });
    closeSync(output);
    supervisor.unref();
    const failed = new Promise<never>((_, reject) => {
        supervisor.on("error", reject);
        supervisor.on("exit", () =>
            reject(new Error(`${host} stopped while it was starting. Last lines of ${log}:\n${lastLines(log)}`)),
        );
    });
    failed.catch(() => {}); // a caller that does not wait for the host ignores the failure
    return { failed };
}

/** Returns the machine's process ID of the host's init, or undefined if the host is off. */
export function initOf({ lab, folder, host }: HostPlace): number | undefined {
    const file = join(folder, "hosts", host, "run", "init.pid");
    const pid = Number(contentOf(file));
    return pid > 0 && belongsTo(lab, host, pid) ? pid : undefined;
}

/** Cuts the host's power: all processes end at once, and nothing more is written. */
export async function cutPower(place: HostPlace): Promise<void> {
    await signalUntilOff(place, "SIGKILL", powerCutLimitMs);
}

/** Shuts the host down cleanly, like its power button. */
export async function shutDown(place: HostPlace): Promise<void> {
    await signalUntilOff(place, powerOffSignal, shutdownLimitMs * slownessOf(place.folder, place.host));
}

/**
 * Sends a signal to the host's init, and waits until the supervisor has cleaned up. Only then can the host be switched
 * on again.
 */
async function signalUntilOff(place: HostPlace, signal: NodeJS.Signals | number, limitMs: number): Promise<void> {
    const deadline = Date.now() + limitMs;
    let signalled: number | undefined;
    while (isSupervised(place.lab, place.host)) {
        const init = initOf(place);
        if (init && init !== signalled) {
            killIfAlive(init, signal);
            signalled = init;
        }
        if (Date.now() > deadline) {
            throw new Error(
                `${place.host} is still on ${limitMs / 1000} s after the signal to power off. ` +
                    `\`crash ${place.host}\` cuts its power.`,
            );
        }
        await sleep(20);
    }
}

function killIfAlive(pid: number, signal: NodeJS.Signals | number): void {
    try {
        process.kill(pid, signal);
    } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") {
            throw error;
        }
    }
}

/** Returns the last lines of the log, or none if it is gone: the lab may have been removed in the meantime. */
function lastLines(log: string): string {
    return contentOf(log).trim().split("\n").slice(-8).join("\n");
}
