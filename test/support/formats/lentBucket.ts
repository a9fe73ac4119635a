import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Lab } from "../../../lab/lab";

/** The setting `snapshots.s3` for a bucket that `lendBucket` provides. */
export const bucketOnHosts = { endpoint: "http://127.0.0.1:7070", bucket: "snapshots", accessKeyId: "tests" };

/**
 * Lets a lab host reach an `S3StandIn`, which listens only on this machine's loopback. Returns what ends that.
 * @param onHost the endpoint on that host
 */
export async function lendBucket(
    endpoint: string,
    lab: Lab,
    host: string,
    onHost = bucketOnHosts.endpoint,
): Promise<() => void> {
    const forward = `${new URL(onHost).port}:${new URL(endpoint).host}`;
    const options = ["-F", lab.sshConfig, "-o", "ExitOnForwardFailure=yes", "-o", "ControlPath=none", "-R", forward];
    const ssh = spawn("ssh", [...options, host, "echo ready; cat"], { stdio: ["pipe", "pipe", "inherit"] });
    await once(ssh.stdout, "readable");
    if (!ssh.stdout.read()) {
        throw new Error(`${host} does not forward a port to the bucket.`);
    }
    return () => void ssh.kill();
}
