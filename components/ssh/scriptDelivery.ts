import * as pulumi from "@pulumi/pulumi";
import { masked } from "../../config/validation/secrets";
import type { ResourceOutputs } from "../pulumi/lastOutputs";
import { revealed } from "../pulumi/markedSecrets";
import { commandType } from "../pulumi/pluginTypes";
import type { ProgramWork } from "../pulumi/programWork";
import { resolved } from "../pulumi/resolved";
import type { Attempt } from "./attempt";
import { type Connection, isSameLogin } from "./connection";
import { HostRunner } from "./hostRunner";
import { loginSeconds } from "./loginFailure";
import { unknownText } from "./projectFiles";
import type { FirstStep, StepArgs } from "./stepRunner";
import { type StoredScripts, withStoredScripts } from "./storedScripts";
import { asRoot } from "./sudo";

/** `--parallel` does not limit these logins, and sshd drops some if more than ten begin at once (MaxStartups). */
const loginsAtOnce = 10;

/** A first step as a `remote.Command`. */
export interface FirstCommand extends FirstStep, Pick<StepArgs, "connection"> {
    name: string;
    opts: pulumi.CustomResourceOptions;
    /** Undefined if it runs only once. */
    attempt?: Attempt;
}

/**
 * Sends the scripts to a host before its first step, so that the state need not have them. If that fails, the step brings them on its
 * stdin: a Command's client waits for a host that boots, and can use some keys that the program's cannot.
 */
export class ScriptDelivery {
    private readonly runner = new HostRunner({ connect: 10, login: loginSeconds, command: 120 });
    private readonly waiting: (() => void)[] = [];
    private logins = 0;

    constructor(
        private readonly state: Promise<ResourceOutputs>,
        private readonly work: ProgramWork,
    ) {}

    /** Returns the stdin for the step, after the delivery. @param whole the one with the scripts */
    async stdinOf(step: FirstCommand, whole: string): Promise<pulumi.Input<string>> {
        const stored = withStoredScripts(whole, step.script);
        const urn = await resolved(pulumi.createUrn(step.name, commandType, step.opts.parent));
        const saved = revealed((await this.state)[urn]?.outputs) as
            | { stdin: string; connection: Connection }
            | undefined;
        if (saved && (saved.stdin === whole || !step.attempt)) {
            return saved.stdin;
        }
        if (saved?.stdin === stored.stdin) {
            if (
                this.work.mayConnect &&
                !isSameLogin((await resolved(step.connection)) as Connection, saved.connection)
            ) {
                await this.deliver(step, stored); // it may be another machine
            }
            return saved.stdin;
        }
        if (!this.work.mayConnect) {
            // A saved plan must allow both.
            return pulumi.runtime.isDryRun() ? unknownText : stored.stdin;
        }
        return (await this.deliver(step, stored)) ? stored.stdin : whole;
    }

    /** Tries it once, unless the step is not going to run. Returns whether the host has the archive. */
    private async deliver(step: FirstCommand, { store }: StoredScripts): Promise<boolean> {
        if (!(await this.hasItsTurn(step))) {
            return false;
        }
        const to = { ...((await resolved(step.connection)) as Connection), dialErrorLimit: 0 };
        try {
            await this.inTurn(() => this.runner.run(to, asRoot(store.command, step.elevation), store.stdin));
            return true;
        } catch (error) {
            const words = `The scripts could not be stored on the host before ${step.name}, so the state may have to keep them`;
            pulumi.log.warn(masked(`${words}: ${(error as Error).message}`), step.opts.parent);
            return false;
        }
    }

    /** Waits for all that the step waits for. With `--target`, the engine does not save the attempts of other steps. */
    private async hasItsTurn({ attempt, opts }: FirstCommand): Promise<boolean> {
        if (!attempt) {
            return this.work.mayFollow([await resolved(opts.dependsOn ?? [])].flat() as pulumi.Resource[]);
        }
        const saved = await this.work.saved<{ number: number }>(attempt.record);
        return saved?.number === (await resolved(attempt.number));
    }

    private async inTurn(login: () => Promise<unknown>): Promise<void> {
        if (++this.logins > loginsAtOnce) {
            await new Promise<void>((resolve) => this.waiting.push(resolve));
        }
        try {
            await login();
        } finally {
            this.waiting.shift()?.();
            if (--this.logins === 0) {
                await this.runner.close();
            }
        }
    }
}
