import * as pulumi from "@pulumi/pulumi";
import { commandLine } from "../../config/commandLine";
import { masked } from "../../config/validation/secrets";
import { throwWithFixedMessage } from "../pulumi/fixedMessage";
import { revealed } from "../pulumi/markedSecrets";
import { commandType } from "../pulumi/pluginTypes";
import type { ProgramWork } from "../pulumi/programWork";
import { resolved } from "../pulumi/resolved";
import type { SavedAttempt } from "../state/records";
import { type Connection, isSameLogin } from "./connection";
import { HostRunner } from "./hostRunner";
import { deliveriesAtOnce, Limiter } from "./loginLimits";
import { unknownText } from "./projectFiles";
import { CommandFailed } from "./sshClient";
import type { FirstStep, LastOutputsOf, StepArgs } from "./stepRunner";
import { type StoredScripts, sendAgain, withStoredScripts } from "./storedScripts";
import { asRoot, logsInput } from "./sudo";
import { stepTimeouts } from "./timeouts";

/** A first step as a `remote.Command`. */
export interface FirstCommand extends FirstStep, Pick<StepArgs, "connection"> {
    name: string;
    opts: pulumi.CustomResourceOptions;
    /** Undefined if it runs only once. */
    attempt?: SavedAttempt;
}

/**
 * Sends the scripts to a host before its first step, so that the state need not have them. If that fails, the step brings them on its
 * stdin: a Command's client waits for a host that boots, and can use some keys that the program's cannot.
 */
export class ScriptDelivery {
    private readonly runner = new HostRunner({ ...stepTimeouts, command: 120 });
    private readonly logins = new Limiter(deliveriesAtOnce);

    constructor(
        private readonly state: Promise<LastOutputsOf>,
        private readonly work: ProgramWork,
    ) {}

    /** Returns the stdin for the step, after the delivery. @param whole the one with the scripts */
    async stdinOf(step: FirstCommand, whole: string): Promise<pulumi.Input<string>> {
        const stored = withStoredScripts(whole, step.script);
        const urn = await resolved(pulumi.createUrn(step.name, commandType, step.opts.parent));
        const saved = revealed((await this.state)(urn)) as { stdin: string; connection: Connection } | undefined;
        if (saved && (saved.stdin === whole || !step.attempt)) {
            return saved.stdin;
        }
        const to = (await resolved(step.connection)) as Connection | undefined;
        if (saved?.stdin === stored.stdin && to && isSameLogin(to, saved.connection)) {
            // A program cannot see --replace. The step usually finds the archive of its last run.
            if (process.env[sendAgain] && this.work.mayConnect) {
                await this.deliver(step, to, stored);
            }
            return saved.stdin;
        }
        if (!this.work.mayConnect || !to) {
            // A saved plan must allow both.
            return pulumi.runtime.isDryRun() ? unknownText : stored.stdin;
        }
        return (await this.hasItsTurn(step)) && (await this.deliver(step, to, stored)) ? stored.stdin : whole;
    }

    /**
     * Returns whether the host has the archive.
     * @throws RunError if sudo logs its input, or refuses the password. The step would try that again, and hosts lock a user
     * after three attempts
     */
    private async deliver(step: FirstCommand, to: Connection, { store }: StoredScripts): Promise<boolean> {
        const { name, elevation, isBooting, opts } = step;
        const patient = { ...to, dialErrorLimit: (await isBooting) ? 5 : 0 };
        let said = "";
        const read = (text: string): void => {
            said += text;
        };
        try {
            await this.inTurn(() => this.runner.run(patient, asRoot(store.command, elevation), store.stdin, { read }));
            return true;
        } catch (error) {
            const reason = masked((error as Error).message);
            if (reason.startsWith(logsInput)) {
                throwWithFixedMessage(new pulumi.RunError(`${name} did not run on ${to.host}: ${reason}`));
            }
            if (error instanceof CommandFailed && elevation.how === "password" && !said.includes(store.firstLine)) {
                const refusal = `${name} did not run, because sudo has failed on ${to.host}: ${reason}\n  what to do: correct the password for sudo; '${commandLine("check")}' tries it. Then run 'pulumi up' again`;
                throwWithFixedMessage(new pulumi.RunError(refusal));
            }
            const words = `The scripts could not be stored on the host before ${name}, so the state may have to keep them`;
            pulumi.log.warn(`${words}: ${reason}`, opts.parent);
            return false;
        }
    }

    /**
     * Waits for all that the step waits for. With `--target`, the engine saves no new attempt of another step. But one that has only
     * another login needs none, so its host gets the archive anyway.
     */
    private async hasItsTurn({ attempt, opts }: FirstCommand): Promise<boolean> {
        const earlier = [await resolved(opts.dependsOn ?? [])].flat() as pulumi.Resource[];
        return (await this.work.mayFollow(earlier)) && (!attempt || attempt.isSaved());
    }

    private async inTurn(login: () => Promise<unknown>): Promise<void> {
        try {
            await this.logins.run(login);
        } finally {
            if (this.logins.isIdle) {
                await this.runner.close();
            }
        }
    }
}
