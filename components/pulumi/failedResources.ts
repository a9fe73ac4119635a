import { RunError } from "@pulumi/pulumi";
import { type RegisterResourceResponse, Result } from "@pulumi/pulumi/proto/resource_pb";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { throwWithFixedMessage } from "./fixedMessage";
import { sdkCopies } from "./sdkCopies";

const calls = ["registerResource", "readResource"] as const;

type Answer = (error: unknown, response?: Partial<RegisterResourceResponse>) => void;

/** The program's connection to the engine. */
type Monitor = Record<(typeof calls)[number], (request: { getName(): string }, answer: Answer) => unknown>;

/** By the connection: a process can run several programs. */
const runs = new WeakMap<object, { failure?: RunError }>();

/**
 * Makes the program fail if any of its resources does. With `--continue-on-error`, the engine would otherwise go on to the deletes,
 * and wipe hosts whose successors do not work. Resources that it has skipped would also still depend on deleted ones, which is its
 * "snapshot integrity error". The SDK hides the failure: it only makes the resource's outputs unknown.
 * Source: Pulumi 3.279, pkg/resource/deploy/deployment_executor.go
 */
export function failWithAnyResource(): void {
    const run = runs.get(getMonitor() ?? {}) ?? {};
    for (const [, settings] of sdkCopies("runtime/settings.js", { getMonitor })) {
        const monitor = settings.getMonitor() as Monitor | undefined;
        if (!monitor || runs.has(monitor)) {
            continue;
        }
        runs.set(monitor, run);
        for (const call of calls) {
            const send = monitor[call].bind(monitor);
            monitor[call] = (request, answer) =>
                send(request, (error, response) => {
                    if (response?.getResult?.() === Result.FAIL) {
                        run.failure ??= failProgram(request.getName());
                    }
                    answer(error, response);
                });
        }
    }
}

function failProgram(resource: string): RunError {
    const error = new RunError(
        `${resource} has failed, so no host leaves and no machine or other resource is deleted, also with --continue-on-error. Fix that, then run 'pulumi up' again.`,
    );
    // Nothing of ours may wait any more. The SDK reports an unhandled rejection, and goes on with the other resources.
    void Promise.resolve(error).then(throwWithFixedMessage);
    return error;
}

/** @throws RunError if a resource of this program has failed so far */
export function requireNoFailure(): void {
    const failure = runs.get(getMonitor() ?? {})?.failure;
    if (failure) {
        throw failure;
    }
}
