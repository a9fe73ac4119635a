import type { types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandType, hostStepType } from "../pulumi/pluginTypes";

/**
 * Inputs of the program. The state has `update`, what previews show of the files, what the deletion needs, and a digest of
 * the rest.
 */
export interface HostStepArgs {
    connection: pulumi.Input<types.input.remote.ConnectionArgs>;
    /** Command for a new resource. Default: none, and nothing connects to the host. */
    create?: pulumi.Input<string | undefined>;
    /** Command that runs whenever it changes, or its stdin, or the host's address. Default: none, and nothing runs again. */
    update?: pulumi.Input<string | undefined>;
    /** Command that runs when the resource is deleted. Default: none. */
    delete?: pulumi.Input<string | undefined>;
    /** Stdin of `create`, of `delete` and, without `once`, of `update`. */
    stdin?: pulumi.Input<string>;
    /** Whether `update` gets no stdin, and does not run if that changes. */
    once?: boolean;
    /** Whether previews name the changed files, but do not show their text. */
    brief?: boolean;
    /** Whether the resource stays as the state has it. Then the other inputs do not count. */
    kept?: boolean;
}

/**
 * A command on a host, which package/hostStep.ts runs. It can take the place of a `remote.Command`. That keeps all
 * inputs in the state, and each of them twice: with hundreds of hosts, `pulumi up` would need most of its time to write
 * the state.
 */
export class HostStep extends pulumi.CustomResource {
    declare readonly stdout: pulumi.Output<string>;
    declare readonly update: pulumi.Output<string | undefined>;

    constructor(name: string, args: HostStepArgs, opts: pulumi.CustomResourceOptions) {
        const former = [{}, ...((opts.aliases ?? []) as pulumi.Alias[])].map((alias) => ({
            ...alias,
            type: commandType,
        }));
        const aliases = [...(opts.aliases ?? []), ...former];
        super(hostStepType, name, { stdout: undefined, ...args }, { ...opts, aliases });
    }
}
