import { isDeepStrictEqual } from "node:util";
import type { types } from "@pulumi/command";
import type { Unwrap } from "@pulumi/pulumi";
import { shortDigest } from "../hostFiles/shortDigest";

/** Settings of ssh_config(5) that only OpenSSH's client has. Files are read at each login, because certificates expire. */
export interface OpenSshLogin {
    /** Are offered instead of `privateKey`. A public key stands for its private key in the SSH agent. */
    identityFiles?: string[];
    identitiesOnly?: boolean;
    certificateFiles?: string[];
    hostKeyAlias?: string;
}

/** What a `remote.Command` does not understand. */
interface OwnSettings {
    /** Instead of `privateKey`. It is read at each login, because the key is personal and the state is shared. */
    privateKeyFile?: string;
    openSsh?: OpenSshLogin;
}

export type ConnectionArgs = types.input.remote.ConnectionArgs & OwnSettings;

/** A connection as in the state, with known values. */
export type Connection = Unwrap<types.input.remote.ConnectionArgs> & OwnSettings;

/** The host, then its bastions. */
export function hopsOf(to: Connection): Connection[] {
    return [to, ...(to.proxy ? hopsOf(to.proxy as Connection) : [])];
}

/** @param change gets each hop without its bastion, and its index in `hopsOf` */
export function mapHops<To extends ConnectionArgs>(
    { proxy, ...hop }: To,
    change: (hop: To, index: number) => To,
    index = 0,
): To {
    return { ...change(hop as To, index), ...(proxy && { proxy: mapHops(proxy as To, change, index + 1) }) };
}

export function hasKey({ privateKey, privateKeyFile }: Connection): boolean {
    return Boolean(privateKey || privateKeyFile);
}

/** The start of the paths at which a `remote.Command` finds the agents of key files (keyAgent.ts). */
export const agentLinks = "/tmp/kubeadm-ha-agent-";

/**
 * Replaces each key file by the path of its agent. A changed connection runs a Command again, so that path depends only on the
 * host: it is the same for all users, and differs between clusters.
 */
export function forCommand(to: Connection): Connection {
    const name = shortDigest(JSON.stringify(hopsOf(to).map(({ host, port, hostKey }) => [host, port, hostKey])));
    return mapHops(to, (hop, index) => {
        const { privateKeyFile, privateKeyPassword, ...rest } = hop;
        return privateKeyFile ? { ...rest, agentSocketPath: `${agentLinks}${name}-${index}` } : hop;
    });
}

/** Socket of the SSH agent for a login. */
export function agentOf({ agentSocketPath }: Pick<Connection, "agentSocketPath">): string | undefined {
    return agentSocketPath ?? process.env.SSH_AUTH_SOCK;
}

/** The state of a `remote.Command` also has defaults of its plugin, which make no difference. */
export function loginsOf(connection: Connection): unknown[] {
    const fields = ["host", "port", "user", "privateKey", "privateKeyPassword", "agentSocketPath", "openSsh"] as const;
    return hopsOf(connection).map((hop) => [...fields.map((field) => hop[field]), hop.privateKeyFile]);
}

/** Whether both reach the same host as the same user, in a `remote.Command`. */
export function isSameLogin(one: Connection, other: Connection): boolean {
    return one.hostKey === other.hostKey && isDeepStrictEqual(loginsOf(forCommand(one)), loginsOf(forCommand(other)));
}
