import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** A process as `ps` lists it. */
interface Process {
    pid: number;
    parent: number;
    command: string;
}

/** Commands of the processes that an engine starts: plugins, the language host, and through it the program. */
const servesAnEngine = /(^|\/)pulumi-(resource|language)-|@pulumi\/pulumi\/cmd\/run/;

/** Processes that, like process 1, become the parent of a process whose parent has ended. */
const adopters = /^(\S*\/)?(systemd|init|launchd)( |$)/;

/** An engine that we start has this variable, with the folder of its program. Its plugins and its program inherit it. */
export const startedFor = "KUBEADM_HA_STARTED_FOR";

/**
 * Ends the plugins and programs that killed engines have left, if we have started these engines for the program in this
 * folder. Some would end by themselves after minutes. A program may never end, and keeps trying to reach its engine.
 * @returns a message, if there were any
 */
export function endOrphans(folder: string): string[] {
    const orphans = findOrphans(folder);
    for (const pid of orphans) {
        end(pid);
    }
    return orphans.length > 0
        ? [`Ended plugins or programs that a killed engine had left running (${words(orphans)}).`]
        : [];
}

/** Returns the process IDs of the orphans of the engines that we have started for this folder. */
export function findOrphans(folder: string): number[] {
    const { stdout } = spawnSync("ps", ["-A", "-ww", "-o", "pid=,ppid=,command="], { encoding: "utf8" });
    return orphansOf(stdout).filter((pid) => environmentOf(pid).includes(`${startedFor}=${folder}`));
}

function environmentOf(pid: number): string[] {
    try {
        return readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
    } catch {
        return []; // it has ended, or belongs to another user, or this is not Linux
    }
}

/** Returns the process IDs of the orphans in `table`, which has a line "PID PARENT COMMAND" for each process. */
export function orphansOf(table: string): number[] {
    const processes = table.split("\n").flatMap((line): Process[] => {
        const [, pid, parent, command] = /^ *(\d+) +(\d+) +(.*)$/.exec(line) ?? [];
        return command ? [{ pid: Number(pid), parent: Number(parent), command }] : [];
    });
    const serving = processes.filter(({ command }) => servesAnEngine.test(command));
    const byPid = new Map(processes.map((process) => [process.pid, process]));
    const isOrphan = ({ parent }: Process): boolean => {
        const above = byPid.get(parent);
        return !above || parent === 1 || adopters.test(above.command) || (serving.includes(above) && isOrphan(above));
    };
    return serving.filter(isOrphan).map(({ pid }) => pid);
}

function end(pid: number): void {
    try {
        process.kill(pid, "SIGKILL");
    } catch {
        // It has just ended, or belongs to another user.
    }
}

function words(pids: number[]): string {
    return `${pids.length === 1 ? "process" : "processes"} ${pids.join(", ")}`;
}
