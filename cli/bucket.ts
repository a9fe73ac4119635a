import { spawn } from "node:child_process";
import { createHash, createHmac } from "node:crypto";
import { once } from "node:events";
import { text } from "node:stream/consumers";

/** The settings of `snapshots.s3`. */
export interface Bucket {
    endpoint: string;
    bucket: string;
    region: string;
    prefix: string;
    accessKeyId: string;
    secretAccessKey?: string;
}

export interface StoredObject {
    /** Its key without the prefix. */
    name: string;
    size: number;
}

/**
 * Lists the objects with the prefix from this machine, as hosts/lib/etcd/s3.sh does from a host.
 * Source: https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectsV2.html
 * @throws Error with the reason
 */
export async function listObjects(bucket: Bucket, after?: string): Promise<StoredObject[]> {
    const { prefix } = bucket;
    const query = `list-type=2&prefix=${encoded(prefix)}${after ? `&start-after=${encoded(after)}` : ""}`;
    const answer = await text(get(bucket, `?${query}`, ["--max-time", "60"]));
    if (!answer.includes("<ListBucket")) {
        const error = [element("Code", answer), element("Message", answer)].filter(Boolean).join(": ");
        throw new Error(error || "the answer is no list of objects");
    }
    const entries = answer.split("<Contents>").slice(1);
    const page = entries.map((entry) => ({ key: element("Key", entry), size: Number(element("Size", entry)) }));
    const objects = page.map(({ key, size }) => ({ name: key.slice(prefix.length), size }));
    if (element("IsTruncated", answer) !== "true") {
        return objects;
    }
    const last = page.at(-1)?.key;
    if (!last || last === after) {
        throw new Error("the list does not continue");
    }
    return [...objects, ...(await listObjects(bucket, last))];
}

/** Reads an object. The stream fails with curl's reason. @param name its key without the prefix */
export function readObject(bucket: Bucket, name: string): AsyncGenerator<Buffer> {
    const path = `/${bucket.prefix}${name}`.split("/").map(encoded).join("/");
    return get(bucket, path, ["--fail", "--speed-limit", "1", "--speed-time", "300"]);
}

/**
 * The headers of a GET request. curl can sign one only from version 7.88 on.
 * Source: https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
 * @param url with a sorted and encoded query
 */
export function signedHeaders(
    url: URL,
    { region, accessKeyId, secretAccessKey }: Pick<Bucket, "region" | "accessKeyId" | "secretAccessKey">,
    now: Date,
): Record<string, string> {
    const time = now.toISOString().replace(/[-:]|\.\d+/g, "");
    const headers = { host: url.host, "x-amz-content-sha256": sha256(""), "x-amz-date": time };
    const names = Object.keys(headers).join(";");
    const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`);
    const request = ["GET", url.pathname, url.search.slice(1), ...lines, "", names, sha256("")].join("\n");
    const scope = [time.slice(0, 8), region, "s3", "aws4_request"];
    const signed = ["AWS4-HMAC-SHA256", time, scope.join("/"), sha256(request)].join("\n");
    const signature = [...scope, signed]
        .reduce<Buffer>(
            (key, text) => createHmac("sha256", key).update(text).digest(),
            Buffer.from(`AWS4${secretAccessKey}`),
        )
        .toString("hex");
    const credential = [accessKeyId, ...scope].join("/");
    const authorization = `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=${signature}`;
    return { ...headers, authorization };
}

/** With curl, which knows this machine's proxies and CAs. The signature is not in the command line. */
async function* get(bucket: Bucket, path: string, more: string[]): AsyncGenerator<Buffer> {
    if (!bucket.secretAccessKey) {
        throw new Error("neither the state nor the stack's configuration has the secret s3SecretAccessKey");
    }
    const url = new URL(`${bucket.endpoint.replace(/\/$/, "")}/${bucket.bucket}${path}`);
    const headers = Object.entries(signedHeaders(url, bucket, new Date()));
    const settings = [
        `url = ${JSON.stringify(url.href)}`,
        ...headers.map(([name, value]) => `header = ${JSON.stringify(`${name}: ${value}`)}`),
    ];
    const curl = spawn("curl", [
        ..."--silent --show-error --globoff --connect-timeout 10 --config -".split(" "),
        ...more,
    ]);
    const failure = Promise.all([text(curl.stderr), once(curl, "close")]).then(
        ([said, [status]]) => status !== 0 && (said.trim() || `curl has ended with status ${status}`),
        ({ code }: NodeJS.ErrnoException) => `curl cannot be run (${code})`,
    );
    curl.stdin.on("error", () => {}).end(settings.join("\n"));
    try {
        yield* curl.stdout;
        const reason = await failure;
        if (reason) {
            throw new Error(reason);
        }
    } finally {
        curl.kill();
    }
}

function element(tag: string, xml: string): string {
    const text = new RegExp(`<${tag}>([^<]*)</${tag}>`).exec(xml)?.[1] ?? "";
    const characters: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };
    return text.replace(/&(?:(amp|lt|gt|quot|apos)|#(\d+));/g, (_, name, code) =>
        name ? characters[name] : String.fromCodePoint(Number(code)),
    );
}

/** In the one way that signatures allow. */
function encoded(value: string): string {
    return encodeURIComponent(value).replace(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);
}

function sha256(text: string): string {
    return createHash("sha256").update(text).digest("hex");
}
