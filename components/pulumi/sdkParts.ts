import * as pulumi from "@pulumi/pulumi";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { isMocked } from "./mocks";
import { monitorCalls, monitorClassOf, programStorage } from "./monitor";
import { isOlderThan, ownSdk, type SdkCopy, sdkCopies } from "./sdkCopies";

/** The guards are written for this minor version of the SDK. An older one that lacks a part also lacks the danger. */
const knownMinor = 279;

/** Since this minor version, copies of the SDK share the state of an inline program. Source: pulumi/pulumi#20685 */
const sharesStateSince = 202;

/** @throws RunError if a copy of the SDK lacks a private part that a guard needs. The guard would vanish silently. */
export function requireSdkParts(): void {
    for (const copy of sdkCopies().filter((one) => !isOlderThan(knownMinor, one))) {
        const monitor = monitorClassOf(copy);
        requireParts(copy, {
            "log.hasErrors": copy.log?.hasErrors,
            "RegisterResourceResponse.getResult": copy.messages?.RegisterResourceResponse?.prototype.getResult,
            ...(monitor
                ? Object.fromEntries(monitorCalls.map((call) => [`monitor.${call}`, monitor[call]]))
                : { getMonitor: undefined }),
        });
    }
    const stack = pulumi.runtime.getStackResource();
    requireParts(ownSdk, { asyncLocalStorage: programStorage(), "Stack.outputs": !stack || stack.outputs });
}

/** @throws RunError if a resource lacks the private fields by which its children keep their URNs after a rename */
export function requireResourceFields(resource: pulumi.Resource, parent?: pulumi.Resource): void {
    if (!isMocked()) {
        const { __name, __aliases, __parentResource } = resource as unknown as Record<string, unknown>;
        requireParts(ownSdk, {
            __name: typeof __name === "string",
            __aliases,
            __parentResource: __parentResource === (parent || pulumi.runtime.getStackResource()),
        });
    }
}

function requireParts(copy: SdkCopy, parts: Record<string, unknown>): void {
    const missing = Object.keys(parts).filter((name) => !parts[name]);
    if (missing.length > 0) {
        throw unsupportedSdk(copy, `lacks ${missing.join(", ")}`);
    }
}

/** @param difference what this version does: "lacks …" */
export function unsupportedSdk({ version, folder }: SdkCopy, difference: string): pulumi.RunError {
    return new pulumi.RunError(
        `@pulumi/pulumi ${version} in ${folder} ${difference}. With it, kubeadm-ha cannot protect the cluster's hosts and keys, so the run stops. ` +
            `Update kubeadm-ha, or run 'npm install --save-exact @pulumi/pulumi@3.${knownMinor}.0'.`,
    );
}

/** @throws RunError if an old copy of the SDK runs the program. Our copy then cannot register its hook, or has no connection to the engine */
export function requireSharedEngine(): void {
    const running = getMonitor() ? sdkCopies().slice(0, 1) : sdkCopies();
    const old = running.find((copy) => isOlderThan(sharesStateSince, copy));
    if (old) {
        throw new pulumi.RunError(
            `@pulumi/pulumi ${old.version} in ${old.folder} is too old to share the program's connection to Pulumi's engine with kubeadm-ha. ` +
                `Install @pulumi/pulumi 3.${sharesStateSince} or newer.`,
        );
    }
}
