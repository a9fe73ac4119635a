import { createHash } from "node:crypto";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { Decrypter } from "age-encryption";
import { extract } from "tar-stream";
import { type EncryptionKey, keysInFile } from "../../components/hostFiles/keyRing";
import type { UploadedCluster } from "../../components/hostFiles/uploadedCluster";
import { readText } from "../../config/files/readText";
import { type Bucket, readObject } from "../bucket";
import type { Snapshot } from "../snapshots";

/** What a whole upload has (hosts/lib/etcd/snapshot-store.sh). */
export interface Upload {
    snapshot: Snapshot;
    kubernetes: string;
    /** Helm's releases in its data: NAMESPACE/NAME. */
    releases: string[];
    /** Those of its data. */
    keys: EncryptionKey[];
    cluster?: UploadedCluster;
}

/** Reads the keys of age in a file, as `snapshot --key` or age-keygen has written it. @throws Error, which shows no key */
export function identitiesIn(file: string): string[] {
    const identities =
        readText(file)
            .text.toUpperCase()
            .match(/AGE-SECRET-KEY-[A-Z0-9-]+/g) ?? [];
    try {
        decrypterOf(identities);
    } catch {
        throw new Error(`The key in ${file} is incomplete, or has a typo. Nothing was changed.`);
    }
    if (identities.length === 0) {
        throw new Error(`${file} has no private key of age, which begins with AGE-SECRET-KEY-. Nothing was changed.`);
    }
    return identities;
}

export interface UploadRequest {
    bucket: Bucket;
    /** Those in the bucket, newest first. There is at least one. */
    stored: Snapshot[];
    /** Default: the newest. */
    name?: string;
    identities: string[];
    say: (words: string) => void;
}

/**
 * Reads an upload to its end, and checks it. None of it reaches this machine's disk.
 * @throws Error if it cannot be restored
 */
export async function openUpload({ bucket, stored, name, identities, say }: UploadRequest): Promise<Upload> {
    const snapshot = stored.find((one) => one.name === (name ?? one.name));
    if (!snapshot) {
        throw new Error(`The bucket has no snapshot ${name}. Its newest ones: ${someOf(stored)}. Nothing was changed.`);
    }
    const decrypter = decrypterOf(identities);
    const download = new Download(bucket, snapshot, say);
    try {
        const plain = await decrypter.decrypt(Readable.toWeb(Readable.from(download.chunks())) as ReadableStream);
        const { described, sha256, releases } = await unpack(Readable.from(plain), snapshot);
        if (!sha256 || sha256 !== described.sha256) {
            throw new Error("its checksum is wrong");
        }
        const [ring, cluster] = await Promise.all(
            [described.sealedKeys, described.sealedCluster].map(
                (sealed) => sealed && decrypter.decrypt(Buffer.from(sealed, "base64"), "text"),
            ),
        );
        const keys = ring ? keysInFile(ring) : [];
        return { snapshot, kubernetes: described.kubernetes, releases, keys, cluster: cluster && JSON.parse(cluster) };
    } catch (error) {
        const { message } = error as Error;
        const rest = stored.filter((one) => one !== snapshot);
        const instead = rest.length > 0 ? ` To restore another one, add --snapshot with one of: ${someOf(rest)}.` : "";
        const problem = download.failure
            ? `cannot be fetched (${download.failure}). Try again.`
            : message.includes("no identity matched")
              ? `is not encrypted for this key. Use the stack's key, or one of snapshots.recipients.${instead}`
              : `is damaged (${message}).${instead}`;
        throw new Error(`The snapshot ${snapshot.name} ${problem} Nothing was changed.`);
    } finally {
        await download.end();
    }
}

/** Shows its progress, and tells a failure of the transfer from damaged bytes. */
class Download {
    failure?: string;
    private readonly source: AsyncGenerator<Buffer>;

    constructor(
        bucket: Bucket,
        private readonly snapshot: Snapshot,
        private readonly say: (words: string) => void,
    ) {
        this.source = readObject(bucket, snapshot.object as string);
    }

    async *chunks(): AsyncGenerator<Uint8Array> {
        const { name, size } = this.snapshot;
        let [read, shown] = [0, 0];
        for (let next = await this.next(); !next.done; next = await this.next()) {
            if (Date.now() - shown > 10_000) {
                shown = Date.now();
                this.say(`Checks the snapshot ${name}: ${mebibytes(read)} of ${mebibytes(size)} MiB …`);
            }
            read += next.value.length;
            yield next.value;
        }
    }

    /** A stream throws the errors of its reader into `chunks`, so a `try` there would take them for those of the transfer. */
    private next(): Promise<IteratorResult<Buffer>> {
        return this.source.next().catch((error: Error) => {
            this.failure = error.message;
            throw error;
        });
    }

    async end(): Promise<void> {
        await this.source.return(undefined);
    }
}

interface Unpacked {
    described: Record<string, string>;
    sha256?: string;
    releases: string[];
}

async function unpack(plain: Readable, { name, object }: Snapshot): Promise<Unpacked> {
    const found: Unpacked = { described: {}, releases: [] };
    const tar = extract();
    const readEntries = async (): Promise<void> => {
        for await (const entry of tar) {
            if (entry.header.name === `${name}.conf`) {
                const lines = (await text(entry)).matchAll(/^(\w+)=(.*)$/gm);
                found.described = Object.fromEntries(lines.map(([, key, value]) => [key, value]));
            } else {
                Object.assign(found, await scan(entry as AsyncIterable<Buffer>));
            }
        }
    };
    const decompressed = object?.endsWith(".gz.age") ? createGunzip() : new PassThrough();
    await Promise.all([pipeline(plain, decompressed, tar), readEntries()]);
    return found;
}

/** etcd's database has its keys in plain text. Source: helm/helm, pkg/storage/storage.go (makeKey) */
async function scan(database: AsyncIterable<Buffer>): Promise<Omit<Unpacked, "described">> {
    const [hash, releases] = [createHash("sha256"), new Set<string>()];
    let tail = "";
    for await (const chunk of database) {
        hash.update(chunk);
        const part = tail + chunk.toString("latin1");
        for (const [, namespace, release] of part.matchAll(
            /\/secrets\/([\w-]+)\/sh\.helm\.release\.v1\.([\w.-]+?)\.v\d/g,
        )) {
            releases.add(`${namespace}/${release}`);
        }
        tail = part.slice(-200);
    }
    return { sha256: hash.digest("hex"), releases: [...releases] };
}

function decrypterOf(identities: string[]): Decrypter {
    const decrypter = new Decrypter();
    for (const identity of identities) {
        decrypter.addIdentity(identity);
    }
    return decrypter;
}

function someOf(snapshots: Snapshot[]): string {
    return snapshots
        .slice(0, 5)
        .map(({ name }) => name)
        .join(", ");
}

function mebibytes(bytes: number): number {
    return Math.ceil(bytes / 2 ** 20);
}
