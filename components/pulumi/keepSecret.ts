import * as pulumi from "@pulumi/pulumi";
import { isSecretValue, rememberedSecrets } from "../../config/validation/secrets";

/**
 * Makes an input a secret if it is derived from settings that have one. The value does not decide that, because a preview may
 * not know it, and a saved plan must have the same secrets as its run.
 * @param settings matches their paths: "cluster.proxy.http". Default: all
 */
export function secretIfAny<Value>(input: pulumi.Output<Value>, settings = /./): pulumi.Output<Value> {
    const isSecret = rememberedSecrets().some(({ path }) => settings.test(path));
    return isSecret ? (pulumi.secret(input) as pulumi.Output<Value>) : input;
}

/** Returns a copy of inputs in which each string that was a secret in the configuration is one again. */
export function withSecretsMarked<Inputs extends object>(inputs: Inputs): Inputs {
    const marked = (value: unknown): unknown => {
        if (typeof value === "string") {
            return isSecretValue(value) ? pulumi.secret(value) : value;
        }
        return value?.constructor === Object ? withSecretsMarked(value) : value;
    };
    return Object.fromEntries(Object.entries(inputs).map(([key, value]) => [key, marked(value)])) as Inputs;
}
