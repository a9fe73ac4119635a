import { existsSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { readText } from "./readText";

/** The fields that are read of a Pulumi.yaml. */
export interface ProjectFields {
    name: string;
    plugins?: { providers?: { name: string }[] };
    packages?: Record<string, unknown>;
}

/** The path of a folder's Pulumi.yaml, under any name that Pulumi accepts. */
export function projectFileIn(folder: string): string | undefined {
    return ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"].map((name) => join(folder, name)).find(existsSync);
}

/** Undefined if the folder has no project. */
export function readProject(folder: string): ProjectFields | undefined {
    const file = projectFileIn(folder);
    return file === undefined ? undefined : parse(readText(file).text, { logLevel: "error" });
}
