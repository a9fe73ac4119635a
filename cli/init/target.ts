import { isIPv6 } from "node:net";
import { hostAddress, oneWord } from "../../config/schema/formats";
import { portNumber } from "../../config/schema/host";

/** A host as on the command line. What is missing has the default of the settings. */
export interface Target {
    user?: string;
    host: string;
    port?: number;
}

/**
 * Parses "[USER@]HOST[:PORT]", with an IPv6 address in brackets.
 * @throws Error that names the flag
 */
export function parseTarget(flag: string, text: string): Target {
    const refuse = (words: string): Error =>
        new Error(`${flag} ${text}: ${words}. The form is [USER@]HOST[:PORT], with an IPv6 address in brackets.`);
    const [, user, inBrackets, plain, port] = /^(?:(.+)@)?(?:\[(.+)\]|([^:@]+))(?::(\d+))?$/.exec(text) ?? [];
    const host = inBrackets ?? plain;
    if (host === undefined) {
        throw refuse("this is not a host");
    }
    if (inBrackets ? !isIPv6(host) : !hostAddress.safeParse(host).success) {
        throw refuse(`${host} is ${inBrackets ? "not an IPv6 address" : "neither an address nor a DNS name"}`);
    }
    if (user !== undefined && (!oneWord.safeParse(user).success || /^-|:/.test(user))) {
        throw refuse(`${user} is not the name of a user`);
    }
    if (port !== undefined && !portNumber.safeParse(Number(port)).success) {
        throw refuse("ports are 1 to 65535");
    }
    return { ...(user && { user }), host, ...(port && { port: Number(port) }) };
}
