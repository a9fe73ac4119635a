import { existsSync, statfsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { contentOf } from "./contentOf";

/** A route of the machine's main IPv4 table. */
export interface Route {
    device: string;
    /** For example "10.77.0.0". */
    network: string;
    prefixLength: number;
}

/** The file system that contains a folder. */
export interface Disk {
    id: number;
    freeBytes: number;
}

/** Reads facts about the machine that a lab is to run on. It changes nothing, and needs no root. */
export class Machine {
    /** @param root folder with proc, sys and lib */
    constructor(
        private readonly root: string = "/",
        readonly platform: string = process.platform,
        readonly isRoot: boolean = process.getuid?.() === 0,
    ) {}

    /** The kernel lists a file system that is a module only after the first mount has loaded it. */
    hasFileSystem(type: string): boolean {
        return new RegExp(`\\b${type}2?$`, "m").test(this.read("proc/filesystems")) || this.hasModule(type) === true;
    }

    /** Whether a module is loaded, built in or installed. Undefined if the machine has no list of its modules. */
    hasModule(name: string): boolean | undefined {
        if (this.has(`sys/module/${name}`)) {
            return true;
        }
        const folder = `lib/modules/${this.read("proc/sys/kernel/osrelease").trim()}`;
        const builtIn = this.read(`${folder}/modules.builtin`);
        const listed = `${builtIn}${this.read(`${folder}/modules.dep`)}`.includes(`/${name}.ko`);
        return listed || (builtIn === "" ? undefined : false);
    }

    /**
     * Whether this process lacks CAP_NET_ADMIN (12) or CAP_SYS_ADMIN (21), or has them only in a user namespace.
     * Source: capabilities(7), user_namespaces(7)
     */
    isUnprivileged(): boolean {
        const needed = (1n << 12n) | (1n << 21n);
        const [, effective] = /^CapEff:\s+(\w+)/m.exec(this.read("proc/self/status")) ?? [];
        const isMapped = /^ *0 +[1-9]/m.test(this.read("proc/self/uid_map"));
        return isMapped || (effective !== undefined && (BigInt(`0x${effective}`) & needed) !== needed);
    }

    hasControlGroups(): boolean {
        return this.has("sys/fs/cgroup/cgroup.controllers") || this.has("sys/fs/cgroup/systemd/cgroup.procs");
    }

    memoryBytes(): number {
        return Number(/^MemTotal: +(\d+) kB/m.exec(this.read("proc/meminfo"))?.[1]) * 1024;
    }

    /** @param folder need not exist yet */
    diskOf(folder: string): Disk {
        if (!existsSync(folder)) {
            return this.diskOf(dirname(folder));
        }
        const { bavail, bsize } = statfsSync(folder);
        return { id: statSync(folder).dev, freeBytes: bavail * bsize };
    }

    routes(): Route[] {
        const [, ...lines] = this.read("proc/net/route").trim().split("\n");
        return lines.map((line) => {
            // Addresses are hexadecimal and little-endian.
            const [device, destination, , , , , , mask] = line.split("\t");
            return {
                device,
                network: Buffer.from(destination, "hex").reverse().join("."),
                prefixLength: Number.parseInt(mask, 16).toString(2).replaceAll("0", "").length,
            };
        });
    }

    private read(path: string): string {
        return contentOf(join(this.root, path));
    }

    private has(path: string): boolean {
        return existsSync(join(this.root, path));
    }
}
