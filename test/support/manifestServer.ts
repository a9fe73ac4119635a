import { readFileSync } from "node:fs";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { maxBytes } from "../../config/files/limits";
import { manifestWith } from "./kubernetesYaml";
import { savedAs } from "./userFiles";

// An HTTPS server and a proxy that leads only to it, on loopback. Prints their ports. It is a process of its own, because
// downloads block the process of the test. Argument: folder with the certificate.

const [key, cert] = ["key", "pem"].map((ending) => readFileSync(`${process.argv[2]}/server.${ending}`));
const portOf = (server: Server): number => (server.address() as AddressInfo).port;

const site = createServer({ key, cert }, ({ url }, response) => {
    if (url === "/cni.yaml") {
        response.end(savedAs["UTF-16LE"](manifestWith("0400")));
    } else if (url === "/moved" || url === "/plain") {
        const location = url === "/moved" ? "/cni.yaml" : `http://127.0.0.1:${portOf(proxy)}/`;
        response.writeHead(302, { location }).end();
    } else if (url?.startsWith("/latin1/")) {
        response.end(Buffer.from(`# Zoë\n${manifestWith("1")}`, "latin1"));
    } else if (url === "/large") {
        response.write(Buffer.alloc(maxBytes, "#"));
        response.end("#");
    } else {
        response.writeHead(url === "/empty" ? 200 : 404).end();
    }
});
const proxy = createProxy((_, response) => response.end(manifestWith("1"))).on("connect", (_, client) => {
    const server = connect(portOf(site), "127.0.0.1", () => client.write("HTTP/1.1 200 OK\r\n\r\n"));
    client.on("error", () => server.destroy());
    server.on("error", () => client.destroy());
    client.pipe(server).pipe(client);
});
site.listen(0, "127.0.0.1", () => proxy.listen(0, "127.0.0.1", () => console.log(portOf(site), portOf(proxy))));
process.stdin.resume().on("end", () => process.exit());
