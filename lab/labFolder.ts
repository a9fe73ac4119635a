import {
    copyFileSync,
    existsSync,
    mkdirSync,
    readdirSync,
    readFileSync,
    renameSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { pieceFolder } from "../toolchain/locate";
import { addressOf } from "./labHosts";
import type { DebianRelease } from "./rootfs";
import { run } from "./run";

const machineSide = join(__dirname, "host");

/** Settings of a lab that stay the same from its first `up` to its `down`. */
export interface LabRecord {
    name: string;
    subnet: string;
}

/** What a new host gets: a release of Debian on the machine's kernel, or a virtual machine with its own kernel. */
export type HostSystem = DebianRelease | "vm";

/** Returns the name of the piece with the root file system. */
export function pieceOf(system: HostSystem): string {
    return system === "vm" ? "lab-vm" : `lab-rootfs@${system}`;
}

function isVirtualMachine(folder: string, host: string): boolean {
    return existsSync(join(folder, "hosts", host, "vm"));
}

/** Returns the factor for the host's time limits: an emulated CPU is slow. */
export function slownessOf(folder: string, host: string): number {
    return isVirtualMachine(folder, host) ? 10 : 1;
}

/** Returns the lab's record, or undefined before its first `up`. */
export function readRecord(folder: string): LabRecord | undefined {
    const file = join(folder, "lab.json");
    return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
}

/** Writes the record and a copy of the scripts. Running supervisors continue with their previous script. */
export function equipFolder(folder: string, record: LabRecord): void {
    mkdirSync(join(folder, "scripts"), { recursive: true });
    for (const script of readdirSync(machineSide)) {
        replaceFile(join(folder, "scripts", script), (written) => copyFileSync(join(machineSide, script), written));
    }
    replaceFile(join(folder, "lab.json"), (written) => writeFileSync(written, `${JSON.stringify(record, null, 4)}\n`));
}

/** Returns the names of the hosts that have a disk, in the order of their addresses. */
export function madeHosts(folder: string): string[] {
    const hosts = join(folder, "hosts");
    const made = existsSync(hosts) ? readdirSync(hosts).filter((host) => existsSync(join(hosts, host, "address"))) : [];
    return made.sort((one, other) => Number(lastNumber(one)) - Number(lastNumber(other)));
}

/** Creates an empty disk for a host that has none. It keeps its root file system: a newer one needs a new disk. */
export function makeDisk(folder: string, { name, subnet }: LabRecord, host: string, system: HostSystem): void {
    const own = join(folder, "hosts", host);
    const rootfs = join(own, "rootfs");
    if (existsSync(join(own, "address"))) {
        if (!existsSync(rootfs)) {
            throw new Error(
                `The root file system of ${host} in the lab "${name}" is gone. ` +
                    `Remove the lab, then create it again: npm run lab -- down --lab ${name}`,
            );
        }
        if (system === "vm" && !isVirtualMachine(folder, host)) {
            throw new Error(
                `${host} exists in the lab "${name}" already, and is not a virtual machine. ` +
                    `Use another host, or remove the lab first: npm run lab -- down --lab ${name}`,
            );
        }
        return;
    }
    for (const part of ["upper", "work", "root", "run", "data/containerd", "data/etcd", "data/kubelet"]) {
        mkdirSync(join(own, part), { recursive: true });
    }
    symlinkSync(join(pieceFolder(pieceOf(system)), "root"), rootfs);
    if (system === "vm") {
        writeFileSync(join(own, "vm"), "");
    }
    writeFileSync(join(own, "address"), `${addressOf(host, subnet)}\n`);
}

function lastNumber(host: string): string {
    return addressOf(host, "").slice(1);
}

function replaceFile(file: string, write: (written: string) => void): void {
    const written = join(file, "..", `.${basename(file)}`);
    write(written);
    renameSync(written, file);
}

/** Runs a script that ends soon. Long-running scripts start from the copy in the lab's folder; see power.ts. */
export async function runScript(script: string, args: string[], folder: string, record: LabRecord): Promise<void> {
    await run(join(machineSide, script), args, { cwd: "/", env: scriptEnvironment(folder, record) });
}

/** Returns the environment that the scripts need; see host/names.sh. */
export function scriptEnvironment(folder: string, record: LabRecord): NodeJS.ProcessEnv {
    return {
        ...process.env,
        LAB_NAME: record.name,
        LAB_FOLDER: folder,
        LAB_SUBNET: record.subnet,
    };
}
