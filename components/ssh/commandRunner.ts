import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { ProgramWork } from "../pulumi/programWork";
import { attemptLine } from "./attempt";
import { type Connection, forCommand } from "./connection";
import { serveKeyFiles } from "./keyAgent";
import { ScriptDelivery } from "./scriptDelivery";
import type { LastOutputsOf, StepArgs, StepRunner } from "./stepRunner";

/** A Command can fail with "EOF" if it ends before it has read its stdin. */
const discardStdin = "cat >/dev/null";

/**
 * Runs steps as `remote.Command`.
 * @param state of the stack before this run; no step is registered if it rejects
 */
export function commandRunner(state: Promise<LastOutputsOf>): StepRunner {
    const work = new ProgramWork();
    const delivery = new ScriptDelivery(state, work);
    const withAgents = (to: Connection): Connection => {
        if (work.mayConnect) {
            serveKeyFiles(to);
        }
        return forCommand(to);
    };
    return (name, step, opts) => {
        const { connection, attempt, first } = step;
        const { stdin, ignoreChanges, ...commands } = commandsOf(step, attempt?.number);
        const deliver = (text: string): pulumi.Input<string> =>
            first ? pulumi.output(delivery.stdinOf({ ...first, name, connection, opts, attempt }, text)) : text;
        const args: remote.CommandArgs = {
            ...commands,
            connection: pulumi.output(connection).apply(withAgents),
            // Files can have passwords that the configuration does not mark as secrets.
            stdin: pulumi.secret(pulumi.all([stdin, state.then(() => true)]).apply(([text]) => deliver(text ?? ""))),
            logging: "stderr",
            addPreviousOutputInEnv: false,
        };
        return new remote.Command(name, args, pulumi.mergeOptions(opts, { ignoreChanges }));
    };
}

interface Commands extends Pick<remote.CommandArgs, "create" | "update" | "delete" | "stdin"> {
    ignoreChanges?: string[];
}

/** Any changed input of a Command runs its `update`, or `create` again if there is none. */
function commandsOf(step: StepArgs, attempt: pulumi.Input<number> = 0): Commands {
    const { stdin = "" } = step;
    const { create, update, delete: last } = step as Commands;
    if (!update) {
        return create
            ? { create, update: discardStdin, stdin, ignoreChanges: ["create", "stdin"] }
            : { delete: last, stdin };
    }
    if (step.once) {
        const check = pulumi.interpolate`${discardStdin}; ${update}`;
        return { create, update: check, stdin, ignoreChanges: ["create", "stdin"] };
    }
    return {
        create,
        // A replacement gets the inputs of the program, also those that are ignored.
        ...(step.createFollowsState && { ignoreChanges: ["create"] }),
        update,
        // Without the empty line at the end, the steps of existing states would all run again.
        stdin: pulumi.interpolate`${stdin}${pulumi.output(attempt).apply(attemptLine)}\n`,
    };
}
