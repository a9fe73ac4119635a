import { resolved } from "../pulumi/resolved";
import type { Connection, ConnectionArgs } from "./connection";

/** Returns a host's key, or undefined if it is not known. @param owner the host's name, or host:port of a bastion */
export type KeySource = (owner: string, to: Connection) => Promise<string | undefined>;

/** The host keys of `ssh.hostKeys: firstUse`. Connections need them before the state is read, so their source comes later. */
export class FirstUse {
    readFrom!: (source: KeySource) => void;
    private readonly source = new Promise<KeySource>((resolve) => {
        this.readFrom = resolve;
    });
    private readonly keys = new Map<string, Promise<string | undefined>>();
    /** By a host's name: the owners of the keys that its connection needs. */
    private readonly owners = new Map<string, Set<string>>();

    /** @param name of the host that needs the key */
    keyOf(name: string, owner: string, to: ConnectionArgs): Promise<string | undefined> {
        const key =
            this.keys.get(owner) ?? this.source.then(async (read) => read(owner, (await resolved(to)) as Connection));
        this.keys.set(owner, key);
        this.owners.set(name, (this.owners.get(name) ?? new Set<string>()).add(owner));
        return key;
    }

    /** The names of the hosts whose connections need this key. */
    hostsBehind(owner: string): string[] {
        return [...this.owners].filter(([, owners]) => owners.has(owner)).map(([name]) => name);
    }

    isUsedBy(name: string): boolean {
        return this.owners.has(name);
    }

    /** The keys that a host needs, by their owners; undefined if all are configured. */
    async keysOf(name: string): Promise<Record<string, string> | undefined> {
        const owners = this.owners.get(name);
        return (
            owners &&
            Object.fromEntries(await Promise.all([...owners].map(async (owner) => [owner, await this.keys.get(owner)])))
        );
    }
}
