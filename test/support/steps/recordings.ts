import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../lab/lab";
import { assertFile } from "../golden";

const recordings = join(__dirname, "recordings.txt");

/**
 * Checks that the real programs give the answers that the stand-ins replay. UPDATE_GOLDEN=1 records them again. The
 * cluster is not changed.
 * @param master a master with stacked etcd that has joined (not the first one), is Ready, and is not cordoned
 */
export async function assertRecordingsMatch(lab: Lab, master = "m2"): Promise<void> {
    const { stdout } = await lab.ssh(master, "bash -s", { stdin: readFileSync(join(__dirname, "record.sh"), "utf8") });
    assertFile(recordings, stdout);
}

/** Shell code for each recording, by its name. It prints the answer, with the variable `x` in place of "<x>". */
export function replayScripts(): [string, string][] {
    const entries = readFileSync(recordings, "utf8").matchAll(/^## (\S+), status (\d+)\n.*\n((?:[12] .*\n)*)/gm);
    return [...entries].map(([, name, status, lines]) => [
        name,
        `${lines
            .replaceAll(/["$`\\]/g, "\\$&")
            .replaceAll(/<(\w+)>/g, (_, variable) => `\${${variable}}`)
            .replaceAll(/^([12]) (.*)$/gm, `printf '%s\\n' "$2" >&$1`)}return ${status}\n`,
    ]);
}
