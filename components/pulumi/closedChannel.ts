import { getMonitor } from "@pulumi/pulumi/runtime/settings";

/** gRPC's status code, which the SDK takes for an engine that has ended. */
const unavailable = 14;

interface Client {
    /** Pulumi's mocks lack it. */
    getChannel?(): { createCall(...args: never[]): unknown };
    registerResourceOutputs(request: unknown, answer: (error: { code?: number } | null) => void): unknown;
}

/**
 * After a step has failed, the SDK closes its channel to the engine. Registrations that it was still preparing then fail without a
 * status code, and each would print a stack trace. So would outputs that the engine no longer takes.
 * Source: @pulumi/pulumi 3.279, runtime/resource.ts, registerResource and registerResourceOutputs
 */
export function silenceClosedChannel(monitor = getMonitor() as Client | undefined): void {
    const channel = monitor?.getChannel?.();
    if (monitor && channel) {
        const send = monitor.registerResourceOutputs.bind(monitor);
        monitor.registerResourceOutputs = (request, answer) =>
            send(request, (error) => answer(error?.code === unavailable ? null : error));
        const createCall = channel.createCall.bind(channel);
        channel.createCall = (...args) => {
            try {
                return createCall(...args);
            } catch (error) {
                const isClosed = (error as Error).message === "Channel has been shut down";
                throw isClosed ? Object.assign(error as Error, { code: unavailable }) : error;
            }
        };
    }
}
