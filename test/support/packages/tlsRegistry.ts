import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { composeImage, type Image, layerOf } from "../../../toolchain/kubernetes/ociImage";
import { textEntry } from "../../../toolchain/kubernetes/tar";
import { makeCertificate } from "../outside/certificate";

/**
 * A registry with its own CA, and with one small image under every name.
 * Source: opencontainers/distribution-spec, spec.md, Pull; RFC 7617
 */
export class TlsRegistry {
    private constructor(
        private readonly server: Server,
        /** HOST:PORT */
        readonly name: string,
        readonly caFile: string,
    ) {}

    /** @param login USER:PASSWORD, if it needs one */
    static async start(folder: string, address: string, login?: string): Promise<TlsRegistry> {
        makeCertificate(folder, [address]);
        const image = composeImage({
            name: "hello",
            architecture: process.arch === "x64" ? "amd64" : process.arch,
            created: new Date(0).toISOString(),
            config: { Entrypoint: ["/hello"] },
            layers: [await layerOf([textEntry("hello", folder)])],
        });
        const [cert, key] = ["server.pem", "server.key"].map((file) => readFileSync(join(folder, file)));
        const server = createServer({ cert, key }, (request, response) => answer(image, login, request, response));
        await once(server.listen(0, address), "listening");
        return new TlsRegistry(server, `${address}:${(server.address() as AddressInfo).port}`, join(folder, "ca.pem"));
    }

    stop(): void {
        this.server.close().closeAllConnections();
    }
}

function answer(image: Image, login: string | undefined, request: IncomingMessage, response: ServerResponse): void {
    const { url = "", method, headers } = request;
    const blob = url.includes("/manifests/") ? image.manifest : image.blobs.find(({ digest }) => url.includes(digest));
    if (login && headers.authorization !== `Basic ${btoa(login)}`) {
        response.writeHead(401, { "www-authenticate": 'Basic realm="registry"' }).end();
    } else if (blob) {
        const { mediaType, size, digest } = blob;
        response.writeHead(200, { "content-type": mediaType, "content-length": size, "docker-content-digest": digest });
        Readable.from(method === "HEAD" ? [] : blob.content()).pipe(response);
    } else {
        response.writeHead(url === "/v2/" ? 200 : 404).end();
    }
}
