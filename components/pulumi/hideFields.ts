import type * as pulumi from "@pulumi/pulumi";

/**
 * If a program exports a resource, the SDK copies its enumerable fields into the stack's outputs. Those of our components lead to
 * keys and passwords.
 */
export function hideFields(component: pulumi.ComponentResource): void {
    for (const field of Object.keys(component).filter((name) => name !== "urn" && !name.startsWith("__"))) {
        Object.defineProperty(component, field, { enumerable: false });
    }
}
