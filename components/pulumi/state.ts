import * as pulumi from "@pulumi/pulumi";

/** A resource of an exported state. A running program sees only its outputs. */
export interface StoredResource {
    urn: string;
    type?: string;
    parent?: string;
    inputs?: Record<string, unknown>;
    outputs?: Record<string, unknown>;
    dependencies?: string[];
    retainOnDelete?: boolean;
    /** Whether it is the old half of a replacement. */
    delete?: boolean;
}

/** By URN. */
export type ResourceOutputs = Record<string, { outputs?: Record<string, unknown> } | undefined>;

/** The states that have arrived, by the connection to the engine. */
export const knownStates: WeakMap<object, ResourceOutputs> = new WeakMap();

/** Without the state, every guard would see an empty cluster. */
export function unreadableState(cause: string): pulumi.RunError {
    return new pulumi.RunError(
        `The state cannot be read, so it is not known what this run would do to the cluster. No host was changed. Check that Pulumi reaches its backend, and try again. The cause: ${cause}`,
    );
}
