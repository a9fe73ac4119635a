import { existsSync } from "node:fs";
import { join } from "node:path";

/** The npm package has no lock file. */
export const isClone: boolean = existsSync(join(__dirname, "..", "package-lock.json"));

/**
 * Returns how the user runs one of this project's commands: `npm run check -- --json` in a clone,
 * `npx kubeadm-ha check --json` with the npm package.
 */
export function commandLine(command: string, args = ""): string {
    return isClone ? `npm run ${command}${args && ` -- ${args}`}` : `npx kubeadm-ha ${command}${args && ` ${args}`}`;
}
