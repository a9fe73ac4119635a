import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import { usePackage } from "../support/engine/projects";
import { git } from "../support/git";
import type { Outcome } from "./player";
import type { Story } from "./stories";

/**
 * Plays stories in several processes. Each has its own network with nothing but loopback, and its files in memory. All that it has
 * started ends with it.
 */
export class Players {
    private readonly folder: string;
    private readonly commit: string;
    private readonly all: ChildProcess[] = [];
    /** A place has no process before its first story. */
    private readonly free: (ChildProcess | undefined)[];
    private readonly waiting: ((player?: ChildProcess) => void)[] = [];
    private crashesLeft = 3;

    /** @param commit whose product code runs. Default: the present code */
    constructor(commit?: string, count = Math.min(availableParallelism(), 8)) {
        this.commit = commit ? git("rev-parse", "--short=8", "--verify", `${commit}^{commit}`) : "";
        this.folder = mkdtempSync(join(tmpdir(), "stories-"));
        this.free = Array(count).fill(undefined);
        // The players have no network to install these.
        usePackage(this.folder);
        usePackage(this.folder, this.commit || undefined);
    }

    async play(story: Story): Promise<Outcome> {
        let player =
            this.free.length > 0 ? this.free.pop() : await new Promise<ChildProcess>((next) => this.waiting.push(next));
        let outcome: Outcome | undefined;
        if (this.crashesLeft > 0) {
            player = player?.connected ? player : this.start();
            outcome = await new Promise((resolve) => {
                player.once("message", resolve).once("disconnect", resolve).send(story);
            });
            player.removeAllListeners("disconnect");
            this.crashesLeft -= outcome ? 0 : 1;
        }
        (this.waiting.shift() ?? ((one) => this.free.push(one)))(player);
        return (
            outcome ?? {
                story,
                faults: ["the simulation itself has failed, and has printed why"],
                runs: [],
                seconds: 0,
            }
        );
    }

    async stop() {
        this.crashesLeft = 0;
        await Promise.all(this.all.map((player) => player.kill("SIGKILL") && once(player, "exit")));
        rmSync(this.folder, { recursive: true });
    }

    private start() {
        const player = inNamespaces(this.folder, "player.ts", this.commit);
        this.all.push(player);
        return player;
    }
}

/** Starts a script of this folder, which answers with messages. @param folder an empty one, for its files */
export function inNamespaces(folder: string, file: string, argument: string) {
    const namespaces = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    // sh stays process 1, which collects the processes whose parents have ended.
    const script = 'ip link set lo up && mount -t tmpfs tmpfs "$TMPDIR" && "$@"; exit';
    const command = [process.execPath, "--require", "tsx/cjs", join(__dirname, file), argument];
    return spawn("unshare", [...namespaces, "sh", "-c", script, "sh", ...command], {
        cwd: projectFolder,
        env: { ...process.env, TMPDIR: folder },
        stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
}
