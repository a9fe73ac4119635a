import { setTimeout as sleep } from "node:timers/promises";
import type * as pulumi from "@pulumi/pulumi";
import { showStatus } from "../pulumi/status";
import type { Connection } from "./connection";
import { OtherHostKey, RefusedLogin } from "./loginFailure";
import { UnusableKey } from "./loginKey";
import { needsOpenSsh } from "./openSsh";
import { SshClient } from "./sshClient";
import { stepTimeouts } from "./timeouts";

/** Seconds in which a new machine must start its sshd. */
export const bootSeconds = 300;

/** Hosts that are asked at the same time share the connection to their bastion. */
let shared: { client: SshClient; users: number } | undefined;

/**
 * Returns false if the host has not answered in time. Its first step then says why.
 * @param resource shows the progress
 */
export async function waitForSshd(to: Connection, resource: pulumi.Resource): Promise<boolean> {
    if (to.proxy && needsOpenSsh(to.proxy as Connection)) {
        return true;
    }
    return shownHostKey(to, bootSeconds, resource).then(
        () => true,
        () => false,
    );
}

/**
 * Waits until the host's sshd answers, and returns its key. Does not log in there.
 * @throws Error that says why the host was not reached
 */
export async function shownHostKey(to: Connection, seconds: number, resource?: pulumi.Resource): Promise<string> {
    shared ??= { client: new SshClient(stepTimeouts), users: 0 };
    const used = shared;
    used.users++;
    try {
        return await retry(used.client, to, Date.now() + seconds * 1000, resource);
    } finally {
        if (--used.users === 0) {
            shared = undefined;
            await used.client.close();
        }
    }
}

async function retry(client: SshClient, to: Connection, end: number, resource?: pulumi.Resource): Promise<string> {
    for (let refusals = 0; ; await sleep(refusals > 0 ? 20_000 : 3_000)) {
        try {
            return await client.keyOf(to);
        } catch (error) {
            const { message } = error as Error;
            // A bastion that boots may refuse a login, but many block an address after five.
            refusals += Number(error instanceof RefusedLogin);
            const isOfKeys = error instanceof UnusableKey || error instanceof OtherHostKey;
            const isFinal = refusals > 1 || isOfKeys || message.includes("no matching"); // ssh2 lacks an algorithm
            if (isFinal || Date.now() >= end) {
                throw error;
            }
            showStatus(`waits for sshd at ${to.host}: ${message}`, resource);
        }
    }
}
