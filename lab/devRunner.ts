import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { hostStepType } from "../components/pulumi/pluginTypes";

/**
 * Sets `runner: plugin` in the stack file if the stack's steps run with that plugin: they cannot change to `command`.
 * @returns whether it has changed the file
 */
export function keepPluginRunner(stackFile: string, stateFile: string): boolean {
    const text = readFileSync(stackFile, "utf8");
    const usesPlugin = existsSync(stateFile) && readFileSync(stateFile, "utf8").includes(`"${hostStepType}"`);
    const next = usesPlugin ? text.replace(/^( +runner:) command\b/m, "$1 plugin") : text;
    if (next !== text) {
        writeFileSync(stackFile, next);
    }
    return next !== text;
}
