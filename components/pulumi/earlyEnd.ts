import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { clusterType } from "./clusterTypes";
import { currentProgram, type Interceptor, interceptMonitor } from "./monitor";
import { PendingInputs } from "./pendingInputs";
import { resolved } from "./resolved";
import { hasLoggedErrors } from "./sdkCopies";
import { stateAtOnce } from "./stateAtOnce";

/** gRPC's status codes CANCELLED and UNAVAILABLE, which the SDK takes for an engine that has ended. */
const engineHasEnded = [1, 14];

/** gRPC's state of a connection that is open. */
const ready = 2;

/** With this exit status, Pulumi fails the run without a message of its own. */
const failedWithMessage = 32;

/** After this time, the program says which inputs it waits for. */
const longWaitMs = 120_000;

/** A message waits for earlier ones, which may never be sent. */
const longestLogMs = 10_000;

/** The SDK declares only the methods of its service. */
interface GrpcClient {
    getChannel(): { getConnectivityState(tryToConnect: boolean): number };
}

/** Why a program may not end yet. */
interface EarlyEnd {
    message: string;
    /** Otherwise, only this preview may be incomplete, and the update may work. */
    isError: boolean;
}

/** What a program has begun and not completed. */
class Progress {
    /** By the cluster's name. */
    readonly incomplete = new Map<string, PendingInputs>();
    hasReturned = false;
    hasLostEngine = false;
    private readonly isPreview = pulumi.runtime.isDryRun();
    private readonly monitor = getMonitor() as unknown as GrpcClient;

    /** @param hasOwnProcess false for an inline program, and in the plugin */
    constructor(readonly hasOwnProcess: boolean) {}

    get isConnected(): boolean {
        return this.monitor.getChannel().getConnectivityState(false) === ready;
    }

    earlyEnd(): EarlyEnd | undefined {
        const clusters = [...this.incomplete];
        if (clusters.length === 0 && this.hasReturned) {
            return undefined;
        }
        const reasons = clusters.map(([name, { paths }]) =>
            paths.length > 0
                ? `the cluster ${name} was still waiting for ${somePaths(paths)}`
                : `the cluster ${name} was not complete`,
        );
        const ended = `The program has ended while ${reasons.join(", and ") || "its function was still waiting"}.`;
        const ofPreview =
            "A promise that waits for an unknown Output never resolves in a preview: pass the Output itself.";
        // The update may work. But without its cluster, a preview guards no disk, and so may pass only before the first run.
        if (this.isPreview && clusters.every(([, inputs]) => inputs.areOnlyPromises) && isBeforeFirstRun()) {
            return { message: `${ended} So this preview is incomplete. ${ofPreview}`, isError: false };
        }
        const advice = clusters.some(([, { paths }]) => paths.length > 0)
            ? "Check that each of these inputs resolves, and does not depend on the cluster's outputs. Await KubeadmCluster.create, and do not call process.exit."
            : "Check that each promise resolves. Await KubeadmCluster.create, do not catch the cluster's errors, and do not call process.exit.";
        const message = `${ended} So the run fails, and no host or resource is deleted. ${advice}`;
        return { message: this.isPreview ? `${message} ${ofPreview}` : message, isError: true };
    }
}

function isBeforeFirstRun(): boolean {
    try {
        return !Object.keys(stateAtOnce()).some((urn) => urn.includes(`${clusterType}::`));
    } catch {
        return false; // the early end is the error to report
    }
}

function somePaths(paths: string[]): string {
    return `${paths.slice(0, 10).join(", ")}${paths.length > 10 ? ` and ${paths.length - 10} more` : ""}`;
}

const programs = new WeakMap<object, Progress>();

/** The programs that an exit of this process may interrupt. */
const running = new Set<Progress>();

/**
 * Makes the current program fail if it ends early. When Node.js has nothing left to do, or at `process.exit(0)`, Pulumi takes a program
 * for complete, and deletes all that it has not registered. The SDK looks for unfinished work only afterwards.
 * Source: @pulumi/pulumi 3.279, cmd/run/index.ts and runtime/debuggable.ts
 */
export function failAtEarlyEnd(): void {
    interceptMonitor(["registerResource", "readResource", "invoke", "call"], noteLostEngine);
    if (programs.has(currentProgram())) {
        return;
    }
    const progress = new Progress(currentProgram() === process);
    programs.set(currentProgram(), progress);
    // A program can also stall before it gets to its cluster.
    const returned = (): void => void Object.assign(progress, { hasReturned: true });
    resolved(pulumi.runtime.getStackResource()?.outputs).then(returned, returned);

    for (const other of [...running].filter(({ hasOwnProcess, isConnected }) => !hasOwnProcess && !isConnected)) {
        running.delete(other);
    }
    running.add(progress);
    // Before the SDK's listener, which would list every resource that waits.
    process.off("exit", reportAtExit).prependListener("exit", reportAtExit);
}

const noteLostEngine: Interceptor<unknown, unknown> = (request, answer, send) => {
    const progress = programs.get(currentProgram());
    return send(request, (error, response) => {
        if (progress && engineHasEnded.includes(error?.code ?? 0)) {
            progress.hasLostEngine = true;
        }
        answer(error, response);
    });
};

/** From now on, the program may not end before `clusterIsComplete`. */
export function expectCluster(name: string, args: object, opts?: pulumi.ComponentResourceOptions): void {
    const progress = programs.get(currentProgram());
    if (progress) {
        const { parent, dependsOn, provider, providers } = opts ?? {};
        const inputs = new PendingInputs({ ...args, opts: { parent, dependsOn, provider, providers } });
        progress.incomplete.set(name, inputs);
        // An inline program that waits forever does not end, because its process serves the engine.
        setTimeout(() => {
            if (progress.incomplete.get(name) === inputs && inputs.paths.length > 0 && progress.isConnected) {
                pulumi.log.info(`The cluster ${name} is still waiting for ${somePaths(inputs.paths)}.`);
            }
        }, longWaitMs).unref();
    }
}

/** @param finished its error fails the run through the cluster's outputs */
export function clusterIsComplete(name: string, finished: Promise<unknown>): void {
    const progress = programs.get(currentProgram());
    const complete = (): void => void progress?.incomplete.delete(name);
    finished.then(complete, complete);
}

/** Whether the current program may tell the engine that it is complete. If not, it fails. */
export async function mayEnd(): Promise<boolean> {
    const progress = programs.get(currentProgram());
    const early = progress?.earlyEnd();
    // A process of its own reports at its exit. The SDK's log may wait for a resource that is never registered.
    if (early && !progress?.hasOwnProcess) {
        const logged = (early.isError ? pulumi.log.error : pulumi.log.warn)(early.message);
        // The engine stops listening when the program has failed.
        await Promise.race([logged, sleep(longestLogMs, undefined, { ref: false })]);
    }
    return !early?.isError;
}

function reportAtExit(status: number): void {
    for (const progress of status === 0 ? running : []) {
        const early = progress.hasOwnProcess || progress.isConnected ? progress.earlyEnd() : undefined;
        if (early?.isError) {
            process.exitCode = progress.hasOwnProcess ? failedWithMessage : 1;
        }
        // After a failure, the rest of a program always waits in vain.
        if (early && !progress.hasLostEngine && !hasLoggedErrors()) {
            console.error(`${early.isError ? "error" : "warning"}: ${early.message}`);
        }
    }
}
