import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * What a Kubernetes release knows, by topic, for example "arguments of kubelet". Each list is sorted. Read from the
 * release's source by `npm run toolchain -- new-release`.
 */
export type ReleaseFacts = Record<string, string[]>;

/** Path of the facts about a minor version. */
export function factsFile(minor: number): string {
    return join(__dirname, `1.${minor}.json`);
}

/** Returns the facts about a minor version, or undefined if they were not recorded. */
export function factsOf(minor: number): ReleaseFacts | undefined {
    return existsSync(factsFile(minor)) ? JSON.parse(readFileSync(factsFile(minor), "utf8")) : undefined;
}

/** Whether a topic has this name. A feature gate that cannot be switched is followed by " (always on)" or " (always off)". */
export function isListed(name: string, topic: string[] = []): boolean {
    return topic.some((one) => one === name || one.startsWith(`${name} (`));
}

/** Returns the recorded minor versions before this one, newest first. */
export function recordedBefore(minor: number): number[] {
    return recordedMinors()
        .filter((recorded) => recorded < minor)
        .reverse();
}

/** Returns the recorded minor versions after this one, oldest first. */
export function recordedAfter(minor: number): number[] {
    return recordedMinors().filter((recorded) => recorded > minor);
}

function recordedMinors(): number[] {
    return readdirSync(__dirname)
        .flatMap((name) => /^1\.(\d+)\.json$/.exec(name)?.slice(1).map(Number) ?? [])
        .sort((one, other) => one - other);
}
