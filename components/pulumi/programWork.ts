import * as pulumi from "@pulumi/pulumi";
import { rpcKeepAlive } from "@pulumi/pulumi/runtime/settings";
import { throwWithFixedMessage } from "./fixedMessage";
import { isMocked } from "./mocks";
import { resolved } from "./resolved";
import { allSucceed } from "./waiting";

/**
 * The rules for work that the program does itself, beside the engine's resources: when it may connect, how it waits for
 * the engine, and how it fails.
 */
export class ProgramWork {
    /** Previews and unit tests reach no host. */
    readonly mayConnect: boolean = !pulumi.runtime.isDryRun() && !isMocked();

    /**
     * Lets work go on beside the resources. Its error fails the run through the resource or the output that waits for it,
     * which may begin to wait after the work has failed.
     */
    start<Result>(work: Promise<Result>): Promise<Result> {
        const started = work.catch(throwWithFixedMessage);
        started.catch(() => {}); // otherwise Node.js would report the error too, as one that nobody waits for
        return started;
    }

    /** Keeps the run open until this work ends. An inline program of the Automation API would end with its last resource. */
    endWith(work: Promise<unknown>): void {
        const release = rpcKeepAlive();
        work.then(release, release);
    }

    /** Waits for these resources, and tells whether work on hosts may follow: not in a preview, and not after a failure. */
    async mayFollow(resources: pulumi.Input<pulumi.Resource>[]): Promise<boolean> {
        return this.mayConnect && allSucceed(resources);
    }

    /** Waits for a record, and returns what the state has then. With `--target`, that is the former value, or nothing. */
    async saved<Value>(record: pulumi.Stash): Promise<Value | undefined> {
        return (await allSucceed([record])) ? resolved(record.input) : undefined;
    }
}

/** Does not return if the engine was killed, which the program can outlive. */
export async function requireEngine({ urn }: pulumi.Resource): Promise<void> {
    await pulumi.runtime.invoke("pulumi:pulumi:getResource", { urn });
}
