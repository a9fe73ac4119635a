import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

export interface S3Request {
    /** The HTTP method, or LIST. */
    action: string;
    key: string;
    query: URLSearchParams;
    body: Buffer;
    /** Whether the client has used this server as its proxy. */
    proxied: boolean;
}

export interface S3Answer {
    status: number;
    body?: string | Buffer;
    headers?: Record<string, string>;
}

export function s3Error(status: number, code: string, message = code): S3Answer {
    return { status, body: `<?xml version="1.0"?>\n<Error><Code>${code}</Code><Message>${message}</Message></Error>` };
}

const pageSize = 10;
const uploadId = "an+upload/id=";
const md5 = (body: Buffer): Buffer => createHash("md5").update(body).digest();
const etagOf = (body: Buffer): string => `"${md5(body).toString("hex")}"`;

/**
 * The bucket "snapshots" on the loopback interface. It checks no signatures.
 * Source: the answers of versitygw 1.8.0. AWS's answers for another region and for Object Lock are in
 * https://github.com/aws/aws-sdk-js-v3/issues/1446 and https://github.com/aws/aws-sdk-php/issues/2256
 */
export class S3StandIn {
    readonly objects = new Map<string, Buffer>();
    /** Of an unfinished upload. */
    parts: Buffer[] = [];
    hasObjectLock = false;
    /** If it returns an answer, the request has no effect. */
    fault: (request: S3Request) => S3Answer | false = () => false;

    private readonly server = createServer(async (message, response) => {
        const { status, headers, body } = this.answer(message, await buffer(message));
        response.writeHead(status, { connection: "close", ...headers }).end(body);
    });

    /** @returns the endpoint */
    async start(): Promise<string> {
        await once(this.server.listen(0, "127.0.0.1"), "listening");
        return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
    }

    stop(): void {
        this.server.close();
    }

    get keys(): string[] {
        return [...this.objects.keys()].sort();
    }

    private answer({ url = "", method = "", headers }: IncomingMessage, body: Buffer): S3Answer {
        const { pathname, searchParams: query } = new URL(url, "http://127.0.0.1");
        // curl signs the path as it is, and servers sign the encoded one.
        if (/[^\w.~/%-]/.test(pathname)) {
            return s3Error(403, "SignatureDoesNotMatch");
        }
        if (this.hasObjectLock && method === "PUT" && headers["content-md5"] !== md5(body).toString("base64")) {
            return s3Error(400, "InvalidRequest");
        }
        const key = decodeURIComponent(pathname.slice("/snapshots/".length));
        const request = { action: key ? method : "LIST", key, query, body, proxied: url.startsWith("http:") };
        const isOfUpload = query.has("uploads") || query.has("uploadId");
        return this.fault(request) || (isOfUpload ? this.inParts(request) : this.carryOut(request));
    }

    private carryOut({ action, key, query, body }: S3Request): S3Answer {
        switch (action) {
            case "LIST":
                return this.list(query.get("prefix") ?? "", query.get("start-after") ?? "");
            case "PUT":
                this.objects.set(key, body);
                return { status: 200 };
            case "DELETE":
                this.objects.delete(key);
                return { status: 204 };
            default:
                return this.objects.has(key) ? { status: 200, body: this.objects.get(key) } : s3Error(404, "NoSuchKey");
        }
    }

    private list(prefix: string, after: string): S3Answer {
        const keys = this.keys.filter((key) => key.startsWith(prefix) && key > after);
        const entry = (key: string): string =>
            `<Contents><Key>${key}</Key><LastModified>2026-01-01T00:00:00Z</LastModified><Size>${this.objects.get(key)?.length}</Size></Contents>`;
        const page = `<IsTruncated>${keys.length > pageSize}</IsTruncated>${keys.slice(0, pageSize).map(entry).join("")}`;
        return { status: 200, body: `<ListBucketResult>${page}</ListBucketResult>` };
    }

    private inParts({ action, key, query, body }: S3Request): S3Answer {
        if (query.has("uploads")) {
            const id = `<UploadId>${uploadId}</UploadId>`;
            return { status: 200, body: `<InitiateMultipartUploadResult>${id}</InitiateMultipartUploadResult>` };
        }
        if (query.get("uploadId") !== uploadId) {
            return s3Error(404, "NoSuchUpload");
        }
        if (action === "PUT") {
            this.parts[Number(query.get("partNumber")) - 1] = body;
            return { status: 200, headers: { ETag: etagOf(body) } };
        }
        const parts = this.parts.splice(0);
        if (action === "DELETE") {
            return { status: 204 };
        }
        if (!parts.every((part, index) => body.includes(`>${index + 1}</PartNumber><ETag>${etagOf(part)}<`))) {
            return s3Error(400, "InvalidPart");
        }
        this.objects.set(key, Buffer.concat(parts));
        return { status: 200, body: "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>" };
    }
}
