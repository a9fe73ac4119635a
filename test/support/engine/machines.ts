import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestStack } from "./stack";

interface MachineOptions {
    withInstance?: boolean;
    replacement?: string;
    /** Names of the machines' resources, by host; null for none. Default: the host's name. */
    resources?: Record<string, string | null>;
    /** Adds a resource that comes after the cluster, and fails. */
    withFailingApplication?: boolean;
}

/** Gives a stack with the installed package machinesProgram.js. Returns a function that changes its machines. */
export function useMachines({ folder }: TestStack, commands: Record<"create" | "update" | "delete", string>) {
    copyFileSync(join(__dirname, "machinesProgram.js"), join(folder, "index.js"));
    const machines = { commands, images: {} };
    return (images: Record<string, string>, more: MachineOptions = {}) => {
        Object.assign(machines.images, images);
        writeFileSync(join(folder, "machines.json"), JSON.stringify(Object.assign(machines, more)));
    };
}
