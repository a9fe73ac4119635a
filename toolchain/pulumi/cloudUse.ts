import { existsSync, readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";

/** Of backends and secrets providers. */
const schemes = "(azblob|gs|awskms|azurekeyvault|gcpkms)://";
const inArgument = new RegExp(`^(--secrets-provider=)?${schemes}`);
const inStackFile = new RegExp(`^secretsprovider:\\s*["']?${schemes}`, "m");

/** A command that is going to use the engine. */
export interface EngineCall {
    /** Of the Pulumi CLI. */
    args: string[];
    /** In which it starts. */
    folder: string;
}

/** Whether the call may need a part of the engine that withoutClouds.ts leaves out. */
export function usesClouds(call: EngineCall, backendUrl = ""): boolean {
    // The value of a setting can be such a URL, too.
    const args = call.args.includes("config") ? [] : call.args;
    return (
        /^env setup\b/.test(args.join(" ")) ||
        [backendUrl, ...args].some((word) => inArgument.test(word)) ||
        stackFilesOf(call).some((file) => inStackFile.test(readFileSync(file, "utf8")))
    );
}

/** All that the call can mean, because only the engine knows which stack is selected. */
function stackFilesOf({ args, folder }: EngineCall): string[] {
    const options = { cwd: { type: "string", short: "C" }, "config-file": { type: "string" } } as const;
    const { cwd = ".", "config-file": named } = parseArgs({ args, options, strict: false }).values;
    const project = resolve(folder, String(cwd));
    const found = existsSync(project) ? readdirSync(project).filter((name) => /^Pulumi\..+\.ya?ml$/.test(name)) : [];
    return (named ? [String(named)] : found).map((name) => resolve(project, name)).filter(existsSync);
}
