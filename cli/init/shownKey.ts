import type { Duplex } from "node:stream";
import { Client, type ServerHostKeyAlgorithm } from "ssh2";
import { type SshServer, scanHostKeys } from "../../components/ssh/hostKeyScan";
import { adviceOnRoute } from "../../components/ssh/loginFailure";
import { within } from "../../components/ssh/sshClient";
import type { HostKey } from "../../config/schema/hostKey";

const patienceSeconds = 15;

const usable = ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521"];

/**
 * Asks a server for its host key, and hangs up before the login. Unlike ssh-keyscan, this works through a bastion.
 * @param type default: the best one that can be checked
 * @throws Error that says why there is none
 */
export async function shownKey(server: SshServer, bastion?: Client, type?: string): Promise<HostKey> {
    const serverHostKey = (
        type === "ssh-rsa" ? ["rsa-sha2-512", type] : type ? [type] : usable
    ) as ServerHostKeyAlgorithm[];
    const sock =
        bastion &&
        (await within(patienceSeconds, "unreachable", "the bastion did not reach it", forwarded(bastion, server)));
    const client = new Client();
    const shown = new Promise<HostKey>((resolve, reject) => {
        const hostVerifier = (key: Buffer): boolean => {
            resolve({ type: key.toString("latin1", 4, 4 + key.readUInt32BE(0)), key: key.toString("base64") });
            return false;
        };
        client.on("error", reject).on("close", () => reject(new Error("it has closed the connection")));
        const { host, port } = server;
        client.connect({
            host,
            port,
            sock,
            username: "none",
            readyTimeout: 0,
            algorithms: { serverHostKey },
            hostVerifier,
        });
    });
    try {
        return await within(patienceSeconds, "unreachable", "it did not answer", shown);
    } catch (error) {
        const { message, code } = error as NodeJS.ErrnoException;
        // OpenSSH has algorithms that the SSH library lacks.
        const [ofOpenSsh] = !bastion && /no matching (?!host key)/.test(message) ? scanHostKeys([server]) : [];
        if (ofOpenSsh) {
            return ofOpenSsh;
        }
        const lacks = `it has no host key of the type ${type ?? "ed25519 or ECDSA"}`;
        throw new Error(
            message.includes("no matching host key") ? lacks : `${message || code}${adviceOnRoute(message)}`,
        );
    } finally {
        client.destroy();
    }
}

function forwarded(bastion: Client, { host, port }: SshServer): Promise<Duplex> {
    return new Promise((resolve, reject) => {
        bastion.forwardOut("127.0.0.1", 0, host, port, (error, channel) => (error ? reject(error) : resolve(channel)));
    });
}
