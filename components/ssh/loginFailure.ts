/** Seconds from an open TCP connection until the end of the login, in all commands. DNS, LDAP or an agent can be slow. */
export const loginSeconds = 30;

/** An SSH server runs at the address, but there was no login: it is too slow, or it turns the connection away. */
export class NoLogin extends Error {}

/** A login that has failed after the key exchange. The host counts that as a failed login, whatever it says. */
export class RefusedLogin extends NoLogin {
    /** Number of logins that the host has refused in this attempt. */
    logins = 1;
}

/** The host or its bastion shows another key than the expected one. */
export class OtherHostKey extends Error {}

/** The errors of a bastion, and not of the host behind it. They are of any of these classes. */
export const ofBastion: WeakSet<Error> = new WeakSet();

/** The last lines of what a host or `ssh` has said, in one line. */
export function lastWords(text: string): string {
    const lines = text.split("\n").flatMap((line) => line.replace(/\p{Cc}/gu, " ").trim() || []);
    return lines.slice(-3).join(" ").slice(-400);
}

const beforeGreeting = " (the host said: ";

/** Adds to the reason of a failed login what the host has said to its user, such as "System is booting up". */
export function withGreeting(reason: string, greeting: string): string {
    const words = lastWords(greeting);
    return words ? `${reason}${beforeGreeting}${words})` : reason;
}

export function withoutGreeting(reason: string): string {
    return reason.split(beforeGreeting)[0];
}

/**
 * Why a command has failed that printed nothing on stderr. Our scripts always explain a failure there. So the host has run
 * something else, such as nologin, which uses stdout. A long output is left out: it could be that of a step, with secrets.
 */
export function silentFailure(status: number | null, stdout: string): string {
    return withGreeting(`status ${status}`, stdout.length < 400 ? stdout : "");
}

/** What to do about a failed login, as a sentence to append; empty if nothing is known. */
export function adviceOn(reason: string, platform: NodeJS.Platform = process.platform): string {
    if (/too many authentication failures/i.test(reason)) {
        return ". If your SSH agent has many keys, name the right one in ssh.privateKeyFile; its .pub file is enough";
    }
    return /getaddrinfo|Could not resolve hostname/.test(reason)
        ? `. ${adviceOnAliases("the name")}`
        : adviceOnRoute(reason, platform);
}

/** macOS denies a subnet to a terminal as if there were no route. Source: microsoft/vscode#228862 */
export function adviceOnRoute(reason: string, platform: NodeJS.Platform = process.platform): string {
    return platform === "darwin" && /EHOSTUNREACH|No route to host/.test(reason)
        ? '. If the host runs, give your terminal the permission "Local Network" in System Settings, under Privacy & Security'
        : "";
}

export function adviceOnAliases(name: string): string {
    return `If ${name} is an alias in ~/.ssh/config, set cluster.ssh.configFile to that file`;
}
