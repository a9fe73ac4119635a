import { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { commandType } from "../pulumi/pluginTypes";
import { resolved } from "../pulumi/resolved";
import { HostStep } from "./hostStep";

const inputsOfCommand: (keyof remote.CommandArgs)[] = [
    "addPreviousOutputInEnv",
    "connection",
    "create",
    "delete",
    "environment",
    "logging",
    "stdin",
    "triggers",
    "update",
];

const createOfReplacement = "false";

/**
 * Registers a step of the state so that it keeps its inputs, and nothing runs. A replacement does not get those inputs, so its create
 * must fail: otherwise the state would lose what the host has. The plugin refuses that create, and a
 * Command fails at the key before it connects.
 * @param type that of the state
 */
export function keepStep(name: string, type: string, opts: pulumi.CustomResourceOptions): HostStep {
    const connection = { host: "none: the state has it" };
    const failing = { connection: { ...connection, privateKey: "none" }, create: createOfReplacement };
    return type === commandType
        ? new remote.Command(name, failing, { ...opts, ignoreChanges: inputsOfCommand })
        : new HostStep(name, { connection, kept: true }, opts);
}

/** Whether this preview replaces a kept step. Then the plugin's resource has no id yet, and a Command has the program's inputs. */
export async function isReplaced(step: HostStep): Promise<boolean> {
    return step instanceof remote.Command
        ? (await resolved(step.create)) === createOfReplacement
        : !(await resolved(step.id));
}
