import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Request {
    number: number;
    /** As Date.now(). */
    began: number;
    connected?: number;
    /** It has either. */
    body?: string;
    failure?: string;
}

/** Opens 20 connections a second to a URL, each for one request, in a process of its own. */
export class SteadyClient {
    private readonly process: ChildProcess;

    /** @param file for its log */
    constructor(
        readonly url: string,
        private readonly file: string,
    ) {
        writeFileSync(file, "");
        const args = [join(__dirname, "steadyClient.mjs"), file, url];
        this.process = spawn(process.execPath, args, { stdio: ["pipe", "inherit", "inherit"] });
    }

    /** The requests from this time on, in their order, up to the first that has not ended. */
    requestsSince(time: number): Request[] {
        const lines = readFileSync(this.file, "utf8").split("\n").slice(0, -1);
        const ended: Request[] = lines.map((line) => JSON.parse(line)).sort((one, other) => one.number - other.number);
        return ended.filter(({ number, began }, index) => number === index && began >= time);
    }

    async stop(): Promise<void> {
        this.process.stdin.end();
        await once(this.process, "close");
    }
}
