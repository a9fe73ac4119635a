import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** A lock as the engine's file backend writes it (pkg/backend/diy/lock.go). */
interface EngineLock {
    pid: number;
    hostname: string;
    /** RFC 3339. */
    timestamp: string;
}

/**
 * Removes the locks that killed engines have left on a stack in a file backend, so that `up` needs no `pulumi cancel`
 * first. Keeps the lock of a running engine or of another machine: the engine itself reports it.
 * @param backend URL of the backend; does nothing unless it is a folder on this machine
 * @returns a message for each lock that was removed
 */
export function clearDeadLocks(backend: string | undefined, project: string, stack: string): string[] {
    const folder = backend && locksFolder(backend, project, stack);
    if (!folder || !existsSync(folder)) {
        return [];
    }
    return readdirSync(folder)
        .filter((name) => name.endsWith(".json"))
        .flatMap((name) => clearIfDead(join(folder, name), stack) ?? []);
}

function locksFolder(backend: string, project: string, stack: string): string | undefined {
    return backend.startsWith("file:///")
        ? join(fileURLToPath(backend), ".pulumi", "locks", "organization", project, stack)
        : undefined;
}

function clearIfDead(file: string, stack: string): string | undefined {
    const lock = read(file);
    if (!lock || lock.hostname !== hostname() || engineLives(lock.pid)) {
        return undefined;
    }
    rmSync(file, { force: true });
    rmSync(`${file}.attrs`, { force: true });
    return (
        `Removed the lock on stack ${stack}: ` +
        `its engine no longer runs (process ${lock.pid}, since ${lock.timestamp}).`
    );
}

/** Returns the lock, or undefined if the engine has just removed it or is still writing it. */
function read(file: string): EngineLock | undefined {
    try {
        return JSON.parse(readFileSync(file, "utf8")) as EngineLock;
    } catch {
        return undefined;
    }
}

/** Whether the process runs, is no zombie (Z), and is an engine: another program may have got the same ID since. */
function engineLives(pid: number): boolean {
    const { stdout } = spawnSync("ps", ["-o", "stat=", "-o", "comm=", "-p", String(pid)], { encoding: "utf8" });
    return /^[^Z]\S* +(\S*\/)?pulumi$/m.test(stdout);
}
