import { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { commandType } from "../pulumi/pluginTypes";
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

/** Registers a step of the state so that it keeps its inputs, and nothing runs. @param type that of the state */
export function keepStep(name: string, type: string, opts: pulumi.CustomResourceOptions): HostStep {
    const connection = { host: "none: the state has it" };
    return type === commandType
        ? new remote.Command(name, { connection }, { ...opts, ignoreChanges: inputsOfCommand })
        : new HostStep(name, { connection, kept: true }, opts);
}
