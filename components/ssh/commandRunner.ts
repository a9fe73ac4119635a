import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { ProgramWork } from "../pulumi/programWork";
import { undoSuffix } from "../pulumi/resourceNames";
import { attemptLine, recordAttempt } from "./attempt";
import { ScriptDelivery } from "./scriptDelivery";
import type { LastOutputsOf, StepArgs, StepRunner } from "./stepRunner";

/** A Command can fail with "EOF" if it ends before it has read its stdin. */
const discardStdin = "cat >/dev/null";

/**
 * Runs steps as `remote.Command`. That saves nothing of a failed command, so companion resources record what is attempted.
 * @param state of the stack before this run; no step is registered if it rejects
 */
export function commandRunner(state: Promise<LastOutputsOf>): StepRunner {
    const delivery = new ScriptDelivery(state, new ProgramWork());
    const runner: StepRunner = (name, step, opts) => {
        const { connection, delete: last, lastStdin, atomic, first } = step;
        if (step.deletesFailed && !atomic) {
            const undo = runner(name + undoSuffix, { connection, delete: last, lastStdin }, { ...opts, aliases: [] });
            const rest = { ...step, delete: undefined, deletesFailed: false };
            return runner(name, rest, pulumi.mergeOptions(opts, { dependsOn: undo }));
        }
        const attempt = step.update && !step.once && !atomic ? recordAttempt(name, step, state, opts) : undefined;
        const { stdin, ignoreChanges, ...commands } = commandsOf(step, attempt?.number);
        const deliver = (text: string): pulumi.Input<string> =>
            first ? pulumi.output(delivery.stdinOf({ ...first, name, connection, opts, attempt }, text)) : text;
        const args: remote.CommandArgs = {
            ...commands,
            connection,
            // Files can have passwords that the configuration does not mark as secrets.
            stdin: pulumi.secret(pulumi.all([stdin, state.then(() => true)]).apply(([text]) => deliver(text ?? ""))),
            logging: "stderr",
            addPreviousOutputInEnv: false,
        };
        return new remote.Command(name, args, pulumi.mergeOptions(opts, { ignoreChanges, dependsOn: attempt?.record }));
    };
    return runner;
}

interface Commands extends Pick<remote.CommandArgs, "create" | "update" | "delete" | "stdin"> {
    ignoreChanges?: string[];
}

/** Any changed input of a Command runs its `update`, or `create` again if there is none. */
function commandsOf(step: StepArgs, attempt: pulumi.Input<number> = 0): Commands {
    const { stdin = "", lastStdin = "" } = step;
    const { create, update, delete: last } = step as Commands;
    if (!update) {
        return create
            ? { create, update: discardStdin, stdin, ignoreChanges: ["create", "stdin"] }
            : { delete: last, stdin: lastStdin };
    }
    if (step.once) {
        const check = pulumi.interpolate`${discardStdin}; ${update}`;
        return { create, update: check, stdin, ignoreChanges: ["create", "stdin"] };
    }
    // There is one stdin for all commands. Steps stop reading at the end of their files, so the delete gets the last line.
    const lastLine = pulumi.output(lastStdin).apply((text) => (last ? Buffer.from(text).toString("base64") : ""));
    return {
        create,
        // A replacement gets the inputs of the program, also those that are ignored.
        ...(step.lateCreate && { create: step.lateCreate as Promise<string>, ignoreChanges: ["create"] }),
        update,
        delete: last && pulumi.interpolate`tail -n 1 | base64 -d | ${last}`,
        stdin: pulumi.interpolate`${stdin}${pulumi.output(attempt).apply(attemptLine)}${lastLine}\n`,
    };
}
