import type * as pulumi from "@pulumi/pulumi";
import { revealed } from "../pulumi/markedSecrets";
import { resolved } from "../pulumi/resolved";
import type { StepName } from "../pulumi/steps";
import { attemptIn, attemptLine } from "./attempt";
import { type Connection, isSameLogin } from "./connection";
import { HostStep } from "./hostStep";
import { stepDigest } from "./stepDigest";
import type { StepArgs } from "./stepRunner";
import { withStoredScripts } from "./storedScripts";

/** A step as the program has registered it. */
export interface PlannedStep {
    /** The one that runs it. */
    host: string;
    step: StepName;
    /** Of its resource, without that of the cluster. */
    name: string;
    resource: HostStep;
    parent?: pulumi.Resource;
    /**
     * Predicts the step's inputs without waiting for the engine. They hold if no other step runs before it.
     * @param reportOf gives the stdout of a step's last run
     */
    args(reportOf: (step: HostStep) => string): StepArgs;
}

/** What the state has of a step. */
export interface SavedStep {
    outputs: Record<string, unknown>;
    /** With `runner: command`, the number of its last attempt. */
    attempt?: number;
}

/** A step that the engine is going to run on its host. */
export interface DueStep extends Omit<PlannedStep, "args">, Pick<StepArgs, "connection"> {
    /** Why it is due. "attempt": a failed change is taken back. "unknown": a preview lacks its inputs. "connection": only that differs, or is not known. */
    change: "new" | "inputs" | "attempt" | "unknown" | "connection";
    /** Its command for an update: in this run, and in the state. */
    update?: string;
    formerUpdate?: string;
}

/** Collects the steps of a run, and holds the first one of each host back. */
export class PlannedSteps {
    private readonly all: PlannedStep[] = [];
    private readonly late: pulumi.Input<unknown>[] = [];
    /** Lets the steps begin after this work. If it fails, none does. */
    beginAfter!: (work: Promise<unknown>) => void;
    readonly mayBegin = new Promise<unknown>((resolve) => {
        this.beginAfter = resolve;
    });

    constructor() {
        this.mayBegin.catch(() => {}); // the steps report the error
    }

    add(step: PlannedStep): void {
        this.all.push(step);
    }

    /** Makes `due` wait for work that may add steps once the state is known. */
    waitFor(registered: pulumi.Input<unknown>): void {
        this.late.push(registered);
    }

    /**
     * Compares the steps with the state, as their runners do. The engine does not tell a program its plan, so this knows nothing of
     * `--target` and `--replace`.
     * @param saved by the names of the resources, without that of the cluster
     */
    async due(saved: Map<string, SavedStep>): Promise<DueStep[]> {
        await Promise.all(this.late.map(resolved));
        const names = new Map(this.all.map(({ resource, name }) => [resource, name]));
        const reportOf = (step: HostStep): string =>
            String(revealed(saved.get(names.get(step) ?? "")?.outputs.stdout) ?? "");
        const found = this.all.map(async (planned): Promise<DueStep[]> => {
            const args = planned.args(reportOf);
            const last = saved.get(planned.name);
            const change = last ? await changeOf(planned.resource, args, last) : args.create && "new";
            if (!change) {
                return [];
            }
            const formerUpdate = revealed(last?.outputs.update) as string | undefined;
            const update = await resolved(args.update);
            return [{ ...planned, connection: args.connection, change, update, formerUpdate }];
        });
        return (await Promise.all(found)).flat();
    }
}

/** Undefined if the step does not run again. */
async function changeOf(resource: HostStep, args: StepArgs, last: SavedStep): Promise<DueStep["change"] | undefined> {
    if (!args.update || args.once) {
        return undefined;
    }
    const { outputs, attempt = 0 } = last;
    const [update, stdin] = await Promise.all([resolved(args.update), resolved(args.stdin ?? "")]);
    if (update === undefined || stdin === undefined) {
        return "unknown";
    }
    if (resource instanceof HostStep) {
        // A preview without the files for the login knows only the address.
        const { host, port } = args.connection as Connection;
        const address = await resolved({ host, port });
        return revealed(outputs.digest) === stepDigest(update, stdin, address ?? {}) ? undefined : "inputs";
    }
    const to = (await resolved(args.connection)) as Connection | undefined;
    const former = revealed(outputs) as { update?: string; stdin?: string; connection: Connection };
    const forms = [stdin, ...(args.first && stdin ? [withStoredScripts(stdin, args.first.script).stdin] : [])];
    const hasInputs = (more: string): boolean => forms.some((form) => former.stdin?.startsWith(`${form}${more}`));
    if (former.update !== update || !hasInputs(attemptLine(attemptIn(former.stdin ?? "") ?? 0))) {
        return "inputs";
    }
    if (!hasInputs(attemptLine(attempt))) {
        return "attempt";
    }
    return to && isSameLogin(to, former.connection) ? undefined : "connection";
}
