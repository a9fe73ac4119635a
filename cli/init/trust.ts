import type { Client } from "ssh2";
import { knownAs } from "../../components/ssh/hostKeys";
import { hostsAtOnce } from "../../components/ssh/loginLimits";
import { hostAndPortOf } from "../../config/schema/formats";
import { byType, fingerprint, type HostKey, isUsable } from "../../config/schema/hostKey";
import { findAuthorities, findHostKey, revokingLine } from "../../config/ssh/knownHosts";
import { KnownHostsFile } from "../../config/ssh/knownHostsFile";
import type { SshEndpoint } from "../../config/ssh/sshEndpoint";
import { table } from "../table";
import { textOf } from "./project";
import { shownKey } from "./shownKey";
import type { User } from "./user";

interface Shown {
    endpoint: SshEndpoint;
    key: HostKey;
    /** A file of the user that has the same key. */
    knownIn?: string;
}

/** The host keys that the user has approved, now or earlier. */
export class Trust {
    /** Lines that the project's known_hosts does not have yet. */
    added = "";
    private readonly present: string;

    /** @param file the project's known_hosts; it need not exist */
    constructor(
        readonly file: string,
        private readonly user: User,
    ) {
        this.present = textOf(file) ?? "";
    }

    /** The file with the approved keys, and with this key for some other servers. */
    textWith(others: SshEndpoint[] = [], key = ""): string {
        return [this.present, this.added, ...others.map((other) => `${nameInFile(other)} ${key}`)].join("\n");
    }

    /** Those whose keys are not approved yet. The settings can give a server a key or a file of its own. */
    unknownAmong(endpoints: SshEndpoint[]): SshEndpoint[] {
        const file = new KnownHostsFile(this.textWith(), endpoints.map(knownAs));
        return endpoints.filter((endpoint) => {
            const { host, port } = knownAs(endpoint);
            const hasOwn = endpoint.hostKey !== undefined || endpoint.knownHosts?.path !== "cluster.ssh.knownHosts";
            return !(hasOwn || "key" in findHostKey(file, host, port) || findAuthorities(file, host, port));
        });
    }

    /**
     * Shows the fingerprints of these servers, and asks for approval. It logs in to none of them.
     * @param bastionOf connects to the bastion of a server
     * @throws Error if a server does not answer, if its key contradicts a known one, or if the user declines
     */
    async approve(
        endpoints: SshEndpoint[],
        bastionOf: (endpoint: SshEndpoint) => Promise<Client | undefined>,
    ): Promise<void> {
        const distinct = [...new Map(endpoints.map((endpoint) => [nameInFile(endpoint), endpoint])).values()];
        const names = new Set([
            "~/.ssh/known_hosts",
            ...distinct.flatMap(({ route }) => route?.knownHosts ?? []),
            this.file,
        ]);
        const files = [...names].map((name) => ({
            name,
            file: new KnownHostsFile(textOf(name) ?? "", distinct.map(knownAs)),
        }));
        const shown: Shown[] = [];
        const failures: string[] = [];
        for (let first = 0; first < distinct.length; first += hostsAtOnce) {
            const some = distinct.slice(first, first + hostsAtOnce);
            const answers = await Promise.allSettled(
                some.map(async (one) => this.ask(one, await bastionOf(one), files)),
            );
            for (const [index, answer] of answers.entries()) {
                if (answer.status === "fulfilled") {
                    shown.push(answer.value);
                } else {
                    failures.push(`  - ${hostAndPortOf(some[index].host, some[index].port)}: ${answer.reason.message}`);
                }
            }
        }
        if (failures.length > 0) {
            throw new Error(["The keys of these hosts cannot be approved:", ...failures].join("\n"));
        }
        const rows = shown.map(({ endpoint, key, knownIn }) => [
            nameInFile(endpoint),
            key.type,
            fingerprint(key),
            knownIn ?? "",
        ]);
        this.user.say(
            `${table(["host", "key", "fingerprint", "known from"], rows)}\n\n` +
                "On the console of each host, 'cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -' must print its fingerprint.",
        );
        if (!(await this.user.approves())) {
            throw new Error("The fingerprints were not approved.");
        }
        this.added += shown.map(({ endpoint, key }) => `${nameInFile(endpoint)} ${key.type} ${key.key}\n`).join("");
    }

    private async ask(
        endpoint: SshEndpoint,
        bastion: Client | undefined,
        files: { name: string; file: KnownHostsFile }[],
    ): Promise<Shown> {
        const { host, port } = knownAs(endpoint);
        let same: Omit<Shown, "endpoint"> | undefined;
        for (const { name, file } of files) {
            const known = file.linesOf(host, port).flatMap(({ marker, key }) => (marker ? [] : [key]));
            if (known.length === 0) {
                continue;
            }
            // Asks for the known type: otherwise another machine would only have to show a key of a different one.
            const [{ type }] = byType(known);
            const key = await shownKey(endpoint, bastion, type).catch((error: Error) => {
                throw new Error(`${error.message}; ${name} has its ${type} key`);
            });
            if (!known.some((one) => one.key === key.key)) {
                throw new Error(
                    `it shows ${fingerprint(key)}, but ${name} has a different key. This may be another machine. If the host was reinstalled, run: ssh-keygen -f ${name} -R '${nameInFile(endpoint)}'`,
                );
            }
            if (isUsable(key)) {
                same ??= { key, knownIn: name };
            }
        }
        const key = same?.key ?? (await shownKey(endpoint, bastion));
        const revoking = files.find(({ file }) => revokingLine(file, host, port, key));
        if (revoking) {
            throw new Error(`${revoking.name} marks its key as @revoked; generate a new host key`);
        }
        return { ...same, endpoint, key };
    }
}

function nameInFile(endpoint: SshEndpoint): string {
    const { host, port } = knownAs(endpoint);
    return (port === 22 ? host : `[${host}]:${port}`).toLowerCase();
}
