import { spawn } from "node:child_process";
import { lstatSync, mkdtempSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import * as pulumi from "@pulumi/pulumi";
import { AgentProtocol, type ParsedKey } from "ssh2";
import { parseSignature } from "sshpk";
import { throwWithFixedMessage } from "../pulumi/fixedMessage";
import { agentLinks, type Connection, forCommand, hopsOf } from "./connection";
import { keyOfHop } from "./loginKey";

/** By key file and passphrase. They serve all runs of this process. */
const sockets = new Map<string, string>();

/**
 * Serves the key files of a connection to `remote.Command`, which would keep a key in the state. Each file has an SSH agent in a
 * private folder, and the path that the Command knows is a link to that.
 * @throws RunError if another user has that path
 */
export function serveKeyFiles(to: Connection): void {
    const links = hopsOf(forCommand(to)).map(({ agentSocketPath }) => agentSocketPath as string);
    for (const [index, hop] of hopsOf(to).entries()) {
        if (hop.privateKeyFile) {
            const id = JSON.stringify([hop.privateKeyFile, hop.privateKeyPassword]);
            sockets.set(id, sockets.get(id) ?? listen(hop));
            link(links[index], sockets.get(id) as string);
        }
    }
}

function listen(hop: Connection): string {
    // Not in TMPDIR, because the path of a socket must be short.
    const folder = mkdtempSync("/tmp/kubeadm-ha-key-");
    const socket = `${folder}/agent`;
    createServer((client) => answer(client.unref(), hop))
        .listen(socket)
        .unref();
    // Its stdin ends with this process, also if that is killed. A link that stays would be in the way of other users.
    const script = `read -r end; for link in ${agentLinks}*; do [ "$(readlink "$link")" = "$0/agent" ] && rm "$link"; done; rm -r "$0"`;
    const env = { PATH: process.env.PATH };
    spawn("/bin/sh", ["-c", script, folder], { env, detached: true, stdio: ["pipe", "ignore", "ignore"] }).unref();
    return socket;
}

function link(path: string, socket: string): void {
    try {
        if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() || readlinkSync(path) !== socket) {
            rmSync(path, { force: true });
            symlinkSync(socket, path);
        }
    } catch (error) {
        const words = `The login key cannot be offered at ${path} (${(error as Error).message}). If another user of this machine updates this cluster, wait for that. Otherwise, remove that file.`;
        throwWithFixedMessage(new pulumi.RunError(words));
    }
}

function answer(client: Socket, hop: Connection): void {
    const agent = new AgentProtocol(false);
    try {
        const key = keyOfHop(hop) as ParsedKey;
        agent.on("identities", (request) => agent.getIdentitiesReply(request, [key]));
        agent.on("sign", (request, _, data, { hash }) => agent.signReply(request, signatureOf(key, data, hash)));
        agent.on("error", () => client.destroy());
        client.on("error", () => agent.destroy());
        client.pipe(agent).pipe(client);
    } catch (error) {
        pulumi.log.warn((error as Error).message);
        client.destroy();
    }
}

/** The library signs with ECDSA in ASN.1. Source: RFC 5656, section 3.1.2 */
function signatureOf(key: ParsedKey, data: Buffer, hash?: string): Buffer {
    const signature = key.sign(data, hash);
    if (!key.type.startsWith("ecdsa")) {
        return signature;
    }
    const { r, s } = parseSignature(signature, "ecdsa", "asn1").part;
    return Buffer.concat([r.data, s.data].flatMap((number) => [Buffer.of(0, 0, 0, number.length), number]));
}
