import { isDeepStrictEqual } from "node:util";
import type { types } from "@pulumi/command";
import type { Unwrap } from "@pulumi/pulumi";

/** Settings of ssh_config(5) that only OpenSSH's client has. Files are read at each login, because certificates expire. */
export interface OpenSshLogin {
    /** Are offered instead of `privateKey`. A public key stands for its private key in the SSH agent. */
    identityFiles?: string[];
    identitiesOnly?: boolean;
    certificateFiles?: string[];
    hostKeyAlias?: string;
}

/** The arguments of a `remote.Command`, and what only our plugin understands. */
export type ConnectionArgs = types.input.remote.ConnectionArgs & { openSsh?: OpenSshLogin };

/** A connection as in the state, with known values. */
export type Connection = Unwrap<types.input.remote.ConnectionArgs> & { openSsh?: OpenSshLogin };

/** The host, then its bastions. */
export function hopsOf(to: Connection): Connection[] {
    return [to, ...(to.proxy ? hopsOf(to.proxy as Connection) : [])];
}

/** Socket of the SSH agent for a login. */
export function agentOf({ agentSocketPath }: Pick<Connection, "agentSocketPath">): string | undefined {
    return agentSocketPath ?? process.env.SSH_AUTH_SOCK;
}

/** The state of a `remote.Command` also has defaults of its plugin, which make no difference. */
export function loginsOf(connection: Connection): unknown[] {
    const fields = ["host", "port", "user", "privateKey", "privateKeyPassword", "agentSocketPath", "openSsh"] as const;
    return hopsOf(connection).map((hop) => fields.map((field) => hop[field]));
}

/** Whether both reach the same host, as the same user. */
export function isSameLogin(one: Connection, other: Connection): boolean {
    return one.hostKey === other.hostKey && isDeepStrictEqual(loginsOf(one), loginsOf(other));
}
