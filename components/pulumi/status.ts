import * as pulumi from "@pulumi/pulumi";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";
import { getEngine } from "@pulumi/pulumi/runtime/settings";
import { masked } from "../../config/validation/secrets";

/** A longer text would widen its column for all rows, and push their status off the screen. */
const width = 44;

/** What fits into the column Type, up to a comma if possible. A URN cannot have "::" or "$" there, and the engine escapes only names. */
const fitting = `^(?:(?!::)[^$\\p{Cc}]){0,${width}}`;
const firstWords = new RegExp(`${fitting}(?:, |$)|${fitting} `, "u");

const phases = new WeakMap<pulumi.Resource, string>();
let rows = 0;

/** Shows what the program is doing or waiting for, after the resource's current phase. Diagnostics and plans omit it. */
export function showStatus(words: string, resource?: pulumi.Resource): void {
    addRow([resource && phases.get(resource), words].filter(Boolean).join(", "), words, resource);
}

/** Shows the phase that a resource has reached. Each later status repeats it, but not the remarks. */
export function showPhase(phase: string, remarks: string[], resource: pulumi.Resource): void {
    const words = [phase, ...remarks].join(", ");
    phases.set(resource, phase);
    addRow(words, words, resource);
}

/**
 * A terminal shows only the last rows of the engine's table, and at 120 columns hardly any of their messages. But a message for an unknown URN
 * adds a row at the end, with that URN's type and name. No resource is registered. The engine never renames or removes a row, so each text needs
 * a new one. Source: getRowForURN in pkg/backend/display/progress.go, and frame in tree.go
 * @param message for the column Info, `--diff` and the Automation API
 */
function addRow(words: string, message: string, resource?: pulumi.Resource): void {
    const engine = getEngine();
    if (!engine || !resource || pulumi.runtime.isDryRun() || !mayBeInTerminal()) {
        void pulumi.log.info(message, resource, undefined, true);
        return;
    }
    // The engine masks secrets only in messages.
    const text = masked(`${pulumi.resourceName(resource)}: ${words}`);
    const [type = ""] = firstWords.exec(text) ?? [];
    const rest = text.slice(type.length);
    const name = rest.length > width ? `${rest.slice(0, width - 1)}…` : rest;
    // The number, in the place of a parent's type, is not shown. It gives a repeated text a new row.
    const urn = `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::${++rows}$${type}::${name}`;
    // `pulumi.log` sends one message at a time, and three of its own for each resource. With 100 hosts, the row would come a minute late.
    const request = new LogRequest().setSeverity(LogSeverity.INFO).setMessage(message).setUrn(urn).setEphemeral(true);
    engine.log(request, () => {});
}

/** A log would get each row twice, because the engine repeats it at the end. It does not tell a program whether it draws a table. */
function mayBeInTerminal(): boolean {
    const { CI, TERM = "dumb" } = process.env;
    return !CI && TERM !== "dumb";
}
