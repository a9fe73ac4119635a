import type * as pulumi from "@pulumi/pulumi";
import { HostStep, type HostStepArgs } from "./hostStep";

export interface StepArgs extends HostStepArgs {
    /** Whether a failure leaves nothing half done. Then a runner need not remember it. Default: no. */
    atomic?: boolean;
}

/** Registers the resource of a step (docs/runners.md). */
export type StepRunner = (name: string, args: StepArgs, opts: pulumi.CustomResourceOptions) => HostStep;

export const pluginRunner: StepRunner = (name, { atomic, ...args }, opts) => new HostStep(name, args, opts);
