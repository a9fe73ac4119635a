import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { projectFolder } from "../../../toolchain/projectState";

/** What each recorded cluster contains, in the namespace `default`. */
export const known = { name: "recorded", inConfigMap: "a word in a ConfigMap", inSecret: "a word in a Secret" };

export interface RecordedFile {
    /** From the root, without a leading slash. */
    path: string;
    kind: "file" | "folder" | "link";
    mode: number;
    /** Milliseconds since 1970. */
    modified: number;
    /** A link's target, or a file's bytes as Latin-1. */
    content: string;
}

export interface RecordedHost {
    files: RecordedFile[];
    /** Services and timers that were active. */
    activeUnits: string[];
}

/** A cluster on the hosts lb, m1 and w1, as a commit has created it. */
export interface RecordedCluster {
    commit: string;
    /** When the files were read, in milliseconds since 1970. */
    time: number;
    /** The first three numbers of the hosts' addresses. */
    subnet: string;
    /** Of the stack file. */
    settings: ClusterConfig;
    secrets: Record<string, string>;
    hosts: Record<string, RecordedHost>;
    /** The Nodes, and kubeadm's ConfigMaps. */
    objects: { kind: string; metadata: { name: string }; data?: Record<string, string> }[];
    /** JSON of `pulumi stack export --show-secrets`. The hosts and the snapshot only fit this state's CAs and keys. */
    state: { deployment: { resources: { urn: string; type: string; outputs?: Record<string, unknown> }[] } };
}

export interface RecordedSnapshot {
    name: string;
    /** NAME.db and NAME.conf, as they were on the master. */
    local: RecordedFile[];
    /** The object in the bucket. Its content is in a file of its own, because it cannot be compressed. */
    objectKey: string;
    /** age's private key, which opens the object. */
    identity: string;
}

const fixture = (...path: string[]) => join(projectFolder, "test/fixtures", ...path);

/** Names of the recorded formats. */
export function formatsWith(kind: "hosts" | "snapshots"): string[] {
    return readdirSync(fixture(kind)).flatMap((file) => /^(.*)\.json\.br$/.exec(file)?.[1] ?? []);
}

export const recordedCluster = (format: string): RecordedCluster => read(fixture("hosts", `${format}.json.br`));

export function recordedSnapshot(format: string): RecordedSnapshot & { object: Buffer } {
    const object = readFileSync(fixture("snapshots", `${format}.age`));
    return { ...read<RecordedSnapshot>(fixture("snapshots", `${format}.json.br`)), object };
}

export function saveCluster(format: string, cluster: RecordedCluster): void {
    write(fixture("hosts", `${format}.json.br`), cluster);
}

export function saveSnapshot(format: string, snapshot: RecordedSnapshot, object: Buffer): void {
    write(fixture("snapshots", `${format}.json.br`), snapshot);
    writeFileSync(fixture("snapshots", `${format}.age`), object);
}

function read<Value>(file: string): Value {
    return JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
}

function write(file: string, value: unknown): void {
    mkdirSync(dirname(file), { recursive: true });
    // Each host has the same scripts. The compression window must reach from one copy to the next.
    const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 10 };
    writeFileSync(file, brotliCompressSync(JSON.stringify(value), { params }));
}
