import type * as pulumi from "@pulumi/pulumi";
import type { SavedAttempt } from "../state/records";
import { HostStep, type HostStepArgs } from "./hostStep";
import type { Elevation } from "./sudo";

/** A step whose stdin begins with the scripts. */
export interface FirstStep {
    /** The name of the one that it runs. */
    script: string;
    elevation: Elevation;
    /** Whether its machine is new or changed, and may refuse the first logins. Default: no. */
    isBooting?: Promise<boolean>;
}

export interface StepArgs extends HostStepArgs {
    /** For a `remote.Command` that runs again when it changes. Default: none, as a failure leaves nothing half done. */
    attempt?: SavedAttempt;
    /** Whether `create` depends on the state. Its change then runs nothing. Default: no. */
    createFollowsState?: boolean;
    /** A runner may send the scripts in another way. Default: the step brings none. */
    first?: FirstStep;
}

/** Returns the outputs that a resource of the cluster had after the last run, also under a former name of the cluster. */
export type LastOutputsOf = (urn: string) => Record<string, unknown> | undefined;

/** Registers the resource of a step (docs/ssh.md#runners). */
export type StepRunner = (name: string, args: StepArgs, opts: pulumi.CustomResourceOptions) => HostStep;

export const pluginRunner: StepRunner = (name, { attempt, first, createFollowsState, ...args }, opts) =>
    new HostStep(name, args, opts);
