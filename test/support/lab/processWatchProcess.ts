import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** PROCESSES FILES: takes samples until stdin ends, then writes them to these two files. */

const processes = new Set<string>();
const stepFiles = new Set<string>();
let ended = false;

function sample(): void {
    for (const entry of readdirSync("/proc")) {
        if (/^\d+$/.test(entry)) {
            const command = record(`/proc/${entry}/cmdline`);
            record(`/proc/${entry}/environ`);
            if (/^bash \S+\/step /.test(command)) {
                recordFiles(`/proc/${entry}/root/run/kubeadm-ha`);
            }
        }
    }
}

function record(file: string): string {
    const line = contentOf(file).replaceAll("\0", " ").replaceAll("\n", " ");
    processes.add(line);
    return line;
}

/** Records the files that a step keeps in its host's memory while it runs. */
function recordFiles(folder: string): void {
    try {
        for (const name of readdirSync(folder)) {
            stepFiles.add(contentOf(join(folder, name)));
        }
    } catch {
        // The step has ended.
    }
}

/** Empty if the file does not exist, the process has ended, or it belongs to the kernel. */
function contentOf(file: string): string {
    try {
        return readFileSync(file, "utf8");
    } catch {
        return "";
    }
}

async function main(): Promise<void> {
    process.stdin.resume();
    process.stdin.on("end", () => {
        ended = true;
    });
    console.log("watching");
    while (!ended) {
        sample();
        await new Promise((resolve) => setTimeout(resolve, 30));
    }
    for (const [index, texts] of [processes, stepFiles].entries()) {
        writeFileSync(process.argv[2 + index], [...texts].join("\n"), { mode: 0o600 });
    }
}

main();
