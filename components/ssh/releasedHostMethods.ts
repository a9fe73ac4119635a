import type * as pulumi from "@pulumi/pulumi";
import type { DeliveredFile } from "../hostFiles/delivery";
import type { Step } from "../pulumi/steps";
import { allScripts } from "./hostScripts";
import type { HostStep, HostStepArgs } from "./hostStep";

type Files = pulumi.Input<DeliveredFile[]>;
type Options = pulumi.CustomResourceOptions;

export interface StepOptions extends Options, Pick<Step, "delete" | "deletesFailed"> {}

export interface OnceOptions extends Options, Pick<Step, "joins"> {}

export interface FirstStepOptions extends Omit<StepOptions, "deletesFailed"> {
    /** Last part of the resource's name, after the host's name. Default: the step's name. */
    resource?: string;
    /** Scripts that the host needs. Default: all. */
    scripts?: string[];
}

export interface LastStepOptions extends Options, Pick<Step, "update">, Pick<FirstStepOptions, "resource"> {
    /** Files for the step. Default: none. */
    lastFiles?: Files;
}

/** A row of the table of steps, with the arguments after its scripts' names, and with what they get on stdin. */
export interface StepCall extends Pick<Step, "create" | "update" | "delete" | "deletesFailed" | "joins"> {
    updatesOnCreate?: Promise<boolean>;
    files?: Files;
    deleteFiles?: Files;
    /** Those that it delivers. */
    scripts?: string[];
    /** Full name of the hold for `delete`, and the script that it holds back. */
    hold?: { resource: string; script?: string };
}

/** `Host` keeps these methods for programs that were written before it was internal. The components use `Host.register`. */
export abstract class ReleasedHostMethods {
    abstract resourceName(step: string): string;
    abstract withRepairs(files: Files): pulumi.Output<DeliveredFile[]>;
    protected abstract add(resource: string, call: StepCall, opts: Options): HostStep;
    protected abstract runnerArgs(call: StepCall): HostStepArgs;

    firstStep(step: string, files: Files, options: FirstStepOptions): HostStep {
        const { delete: last, resource = step, scripts = allScripts(), ...opts } = options;
        const call = { create: step, update: step, delete: last, files: this.withRepairs(files), scripts };
        return this.add(this.resourceName(resource), call, opts);
    }

    firstStepOnce(step: string, files: Files, opts: Options): HostStep {
        return this.add(this.resourceName(step), { create: step, files, scripts: allScripts() }, opts);
    }

    step(step: string, files: Files, opts: StepOptions): HostStep {
        return this.stepNamed(this.resourceName(step), step, this.withRepairs(files), opts);
    }

    stepNamed(resource: string, step: string, files: Files, options: StepOptions): HostStep {
        const { delete: last, deletesFailed, ...opts } = options;
        const hold = last ? { resource: `${resource}-hold` } : undefined;
        return this.add(resource, { create: step, update: step, delete: last, deletesFailed, files, hold }, opts);
    }

    stepOnce(resource: string, step: string, files: Files, { joins, ...opts }: OnceOptions): HostStep {
        return this.add(resource, { create: step, joins, files }, opts);
    }

    argsOnce(step: string, files: Files): HostStepArgs {
        return this.runnerArgs({ create: step, files });
    }

    lastStep(step: string, files: Files, options: LastStepOptions): HostStep {
        const { resource = step, update, lastFiles, ...opts } = options;
        const call = { update, delete: step, files: this.withRepairs(files), deleteFiles: lastFiles };
        return this.add(this.resourceName(resource), call, opts);
    }

    stepOfLiving(resource: string, update: string, opts: Options): HostStep {
        return this.add(resource, { update }, opts);
    }
}
