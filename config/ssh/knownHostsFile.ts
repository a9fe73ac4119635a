import { createHmac } from "node:crypto";
import ipaddr from "ipaddr.js";
import { type HostKey, parseHostKey } from "../schema/hostKey";

export interface KnownLine {
    /** Line number in the file, from 1. */
    number: number;
    marker: string | undefined;
    key: HostKey;
}

/** The lines of a known_hosts file for some servers, by the rules of sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT". */
export class KnownHostsFile {
    /** The names by which the file may know the servers, in their order. */
    private readonly names: string[];
    private readonly named: Map<string, KnownLine[]>;
    private readonly negated = new Map<string, Set<KnownLine>>();
    /** Place in `names` of the last hashed name that was found. */
    private place = 0;

    /** @param servers all that will be looked up, so that the file is read only once */
    constructor(text: string, servers: { host: string; port: number }[]) {
        this.names = [...new Set(servers.flatMap(({ host, port }) => [...namesOf(host, port), ...namesOf(host, 22)]))];
        this.named = new Map(this.names.map((name) => [name, []]));
        text.split(/\r\n?|\n/).forEach((line, index) => {
            const words = line.trim().split(/\s+/);
            const marker = words[0].startsWith("@") ? words.shift() : undefined;
            const [list, type, base64] = words;
            const key = base64 === undefined || list.startsWith("#") ? undefined : parseHostKey(`${type} ${base64}`);
            if (key) {
                this.add({ number: index + 1, marker, key }, list);
            }
        });
    }

    /** Returns the lines that name the host with this port, in their order. */
    linesOf(host: string, port: number): KnownLine[] {
        const names = namesOf(host, port);
        return [...new Set(names.flatMap((name) => this.named.get(name) ?? []))]
            .filter((line) => !names.some((name) => this.negated.get(name)?.has(line)))
            .sort((one, other) => one.number - other.number);
    }

    private add(line: KnownLine, list: string): void {
        for (const pattern of list.split(",")) {
            const isNegation = pattern.startsWith("!");
            for (const name of this.matching(isNegation ? pattern.slice(1) : pattern)) {
                if (isNegation) {
                    this.negated.set(name, (this.negated.get(name) ?? new Set<KnownLine>()).add(line));
                } else {
                    this.named.get(name)?.push(line);
                }
            }
        }
    }

    private matching(pattern: string): string[] {
        const hashed = /^\|1\|([^|]+)\|([^|]+)$/.exec(pattern);
        if (hashed) {
            return this.withHash(Buffer.from(hashed[1], "base64"), hashed[2]);
        }
        if (!/[*?]/.test(pattern)) {
            return [pattern.toLowerCase()];
        }
        const literal = pattern.toLowerCase().replace(/[.+^${}()|[\]\\]/g, "\\$&");
        const wildcard = new RegExp(`^${literal.replace(/\*+/g, ".*").replaceAll("?", ".")}$`);
        return this.names.filter((name) => wildcard.test(name));
    }

    /**
     * Each hash has its own salt, so names can only be tried. A hash stands for one name, and files are mostly in the order
     * of the hosts. So this begins with the neighbours of the last name.
     */
    private withHash(salt: Buffer, hash: string): string[] {
        const count = this.names.length;
        for (let tried = 0; tried < count; tried++) {
            const distance = tried % 2 === 1 ? (tried + 1) / 2 : -tried / 2;
            const place = (this.place + distance + count) % count;
            if (createHmac("sha1", salt).update(this.names[place]).digest("base64") === hash) {
                this.place = place;
                return [this.names[place]];
            }
        }
        return [];
    }
}

/** Returns the names that a file may use for the host. An IPv6 address may also be in its canonical form. */
function namesOf(host: string, port: number): string[] {
    const written = host.toLowerCase();
    const spellings = ipaddr.isValid(written) ? [written, ipaddr.parse(written).toString()] : [written];
    return spellings.map((name) => (port === 22 ? name : `[${name}]:${port}`));
}
