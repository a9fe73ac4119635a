import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { withLock } from "../toolchain/lock";
import { contentOf } from "./contentOf";

/** Folder that lists the labs on this machine, of all checkouts. */
const registry = "/run/kubeadm-ha-lab";

/** The default lab. It always has the same addresses. */
export const devLab = "dev";
export const devSubnet = "10.77.0";
const otherSubnets = Array.from({ length: 63 }, (_, index) => `10.77.${index + 1}`);

export interface Registration {
    name: string;
    /** The lab's folder, in the checkout that it belongs to. */
    folder: string;
    /** The first three numbers of its addresses. */
    subnet: string;
}

export function registrationOf(name: string): Registration | undefined {
    return registrations().find((lab) => lab.name === name);
}

export function registrations(): Registration[] {
    return entries().flatMap((file) => {
        const content = contentOf(join(registry, file));
        return content ? [JSON.parse(content)] : []; // a lab that has just been removed
    });
}

/**
 * Registers the lab with its previous subnet, or else a free one. Throws if another lab or a network of the machine
 * uses the previous subnet by now, or if none is free.
 */
export function register(name: string, folder: string, before: string | undefined): Promise<Registration> {
    return locked("all labs", async () => {
        const subnet = before ?? freeSubnet(name);
        const owner = ownerOf(subnet, name);
        if (owner) {
            throw new Error(
                `The addresses ${subnet}.0/24 of the lab "${name}" are in use on this machine: ${owner}. ` +
                    (name === devLab
                        ? "Use a different lab: --lab OTHER"
                        : `Remove that, or remove this lab and create it again: npm run lab -- down --lab ${name}`),
            );
        }
        const registration = { name, folder, subnet };
        const written = join(registry, `.${name}`);
        writeFileSync(written, `${JSON.stringify(registration)}\n`);
        renameSync(written, join(registry, `${name}.json`));
        return registration;
    });
}

/** Removes the lab from the registry. If no lab is left, calls `last` before it releases the lock. */
export async function unregister(name: string, last: () => void): Promise<void> {
    await locked("all labs", async () => {
        rmSync(join(registry, `${name}.json`), { force: true });
        if (entries().length === 0) {
            last();
        }
    });
}

/** Removes the registry if it is empty. Must not run while a lock is held, because locks are in the registry too. */
export function tidyRegistry(): void {
    removeIfEmpty(registry);
}

/** Does the work while no other process changes the same lab. */
export async function locked<T>(
    what: string,
    work: () => Promise<T>,
    waiting: (pid: number) => void = () => {},
): Promise<T> {
    for (let begun = false; ;) {
        try {
            return await withLock(join(registry, `${what}.lock`), waiting, () => {
                begun = true;
                return work();
            });
        } catch (error) {
            // When the last lab ends, the registry may be removed just before the lock is written into it.
            if (begun || (error as NodeJS.ErrnoException).code !== "ENOENT") {
                throw error;
            }
        }
    }
}

/** Returns the path of a file that all labs of the machine share. */
export function sharedFile(name: string): string {
    mkdirSync(registry, { recursive: true });
    return join(registry, name);
}

export function removeIfEmpty(folder: string): void {
    try {
        rmdirSync(folder);
    } catch (error) {
        if (!["ENOTEMPTY", "ENOENT"].includes((error as NodeJS.ErrnoException).code ?? "")) {
            throw error;
        }
    }
}

function entries(): string[] {
    return existsSync(registry) ? readdirSync(registry).filter((file) => file.endsWith(".json")) : [];
}

function freeSubnet(name: string): string {
    if (name === devLab) {
        return devSubnet;
    }
    const free = otherSubnets.find((subnet) => !ownerOf(subnet, name));
    if (!free) {
        const labs = registrations().map((lab) => lab.name);
        throw new Error(
            `All ${otherSubnets.length} subnets for labs are in use. Remove labs that you no longer need: ` +
                `${labs.join(" ")}`,
        );
    }
    return free;
}

/** Returns who else uses the subnet: another lab, running or not, or a network of the machine. */
function ownerOf(subnet: string, name: string): string | undefined {
    const lab = registrations().find((other) => other.subnet === subnet && other.name !== name);
    if (lab) {
        return `the lab "${lab.name}" in ${lab.folder} has them`;
    }
    const own = `lab-${name}`;
    const taken = Object.entries(networkInterfaces()).find(
        ([device, addresses]) => device !== own && addresses?.some(({ address }) => address.startsWith(`${subnet}.`)),
    );
    return taken && `its network device ${taken[0]} has one of them`;
}
