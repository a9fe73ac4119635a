import type * as pulumi from "@pulumi/pulumi";
import { revealed } from "../pulumi/markedSecrets";
import { resolved } from "../pulumi/resolved";
import type { StepName } from "../pulumi/steps";
import { attemptLine } from "./attempt";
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
            if (!(last ? await runsAgain(planned.resource, args, last) : await (args.lateCreate ?? args.create))) {
                return [];
            }
            const formerUpdate = revealed(last?.outputs.update) as string | undefined;
            return [{ ...planned, connection: args.connection, update: await resolved(args.update), formerUpdate }];
        });
        return (await Promise.all(found)).flat();
    }
}

/** An input that a preview does not know counts as changed. */
async function runsAgain(resource: HostStep, args: StepArgs, { outputs, attempt = 0 }: SavedStep): Promise<boolean> {
    if (!args.update || args.once) {
        return false;
    }
    const [update = "", stdin] = await Promise.all([resolved(args.update), resolved(args.stdin)]);
    if (resource instanceof HostStep) {
        // A preview without the files for the login knows only the address.
        const { host, port } = args.connection as Connection;
        const address = await resolved({ host, port });
        return revealed(outputs.digest) !== stepDigest(update, stdin ?? "", address ?? {});
    }
    const to = (await resolved(args.connection)) as Connection | undefined;
    const former = revealed(outputs) as { update?: string; stdin?: string; connection: Connection };
    const forms = [stdin, ...(args.first && stdin ? [withStoredScripts(stdin, args.first.script).stdin] : [])];
    return !(
        former.update === update &&
        forms.some((form) => former.stdin?.startsWith(`${form}${attemptLine(attempt)}`)) &&
        to !== undefined &&
        isSameLogin(to, former.connection)
    );
}
