import * as pulumi from "@pulumi/pulumi";
import type { ResourceInvokeRequest } from "@pulumi/pulumi/proto/resource_pb";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { fullStackName } from "./fullStackName";
import { isMocked } from "./mocks";
import { type Interceptor, interceptMonitor } from "./monitor";
import { patchSdk } from "./patchSdk";
import { requireSharedEngine } from "./sdkParts";
import { knownStates, type ResourceOutputs, unreadableState } from "./state";
import { parseUrn } from "./urn";

/**
 * The stack's outputs after the last `pulumi up`; none before the first one. Asks the engine directly, because a
 * StackReference would be a resource in every plan.
 */
export async function lastOutputs(): Promise<Record<string, unknown>> {
    return stackOutputsIn(await lastResourceOutputs());
}

export function stackOutputsIn(state: ResourceOutputs): Record<string, unknown> {
    const [, stack] = Object.entries(state).find(([urn]) => parseUrn(urn).type === "pulumi:pulumi:Stack") ?? [];
    return stack?.outputs ?? {};
}

/** By the connection to the engine. A state can be large, so it is read once in a run. */
const read = new WeakMap<object, Promise<ResourceOutputs>>();

/**
 * The outputs of each resource in the state. Source: Pulumi's pkg/resource/deploy/builtins.go
 * @throws RunError if the state cannot be read
 */
export async function lastResourceOutputs(): Promise<ResourceOutputs> {
    const monitor = getMonitor() ?? {};
    if (isMocked()) {
        return {}; // unit tests have no state, and their mocks do not expect this call
    }
    const state = read.get(monitor) ?? readOwnStack();
    read.set(monitor, state);
    knownStates.set(monitor, await state);
    return state;
}

async function readOwnStack(): Promise<ResourceOutputs> {
    requireSharedEngine();
    patchSdk();
    interceptMonitor(["invoke"], refuseResourceReferences);
    const { outputs } = await pulumi.runtime
        .invoke("pulumi:pulumi:readStackResourceOutputs", { stackName: fullStackName() })
        .catch(({ message }: Error) => Promise.reject(unreadableState(message)));
    return outputs ?? {};
}

/**
 * Makes the engine answer that call with IDs in place of references to resources. The SDK would look each one up in this run, and
 * fail the program for one that is not registered yet. Source: Pulumi's pkg/resource/deploy/source_eval.go, Invoke
 */
const refuseResourceReferences: Interceptor<ResourceInvokeRequest, unknown> = (request, answer, send) =>
    send(request.getTok().startsWith("pulumi:pulumi:readStack") ? request.setAcceptresources(false) : request, answer);
