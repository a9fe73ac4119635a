import { execFileSync } from "node:child_process";
import { format } from "node:util";
import { possibleSecrets, secretsInStackFile } from "../config/clusterSecrets";
import { masked, rememberSecrets } from "../config/validation/secrets";
import { openStack, type StackSettings } from "../toolchain/stackSettings";

const key = "kubeadm-ha:cluster";

/** Reads a stack's configuration, and keeps the secrets in `cluster` out of what this command prints, as the engine does. */
export async function openStackDiscreetly(stack: string | undefined, folder: string): Promise<StackSettings> {
    const opened = await openStack(stack, folder);
    const cluster = parsed(opened.settings[key]);
    const inFile = secretsInStackFile(opened.stack, key, cluster);
    rememberSecrets(inFile ?? (hasSecret(stack) ? possibleSecrets(cluster) : []));
    for (const method of ["log", "error"] as const) {
        const print = console[method];
        console[method] = (...words: unknown[]): void => print(masked(format(...words)));
    }
    return opened;
}

function parsed(text: string): unknown {
    try {
        return JSON.parse(text);
    } catch {
        return text; // readStack reports it
    }
}

function hasSecret(stack: string | undefined): boolean {
    const args = ["config", "--json", "--non-interactive", ...(stack ? ["--stack", stack] : [])];
    return JSON.parse(execFileSync("pulumi", args, { encoding: "utf8", maxBuffer: 2 ** 26 }))[key]?.secret === true;
}
