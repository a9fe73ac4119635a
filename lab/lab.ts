import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { stateFolder } from "../toolchain/projectState";
import { bootResult, sshAnswers } from "./boot";
import { finishedBundles } from "./bundles";
import { hostKeyOf, makeIdentities, writeSshConfig } from "./identity";
import { raiseKernelLimits, restoreKernelLimits } from "./kernelLimits";
import {
    equipFolder,
    type HostSystem,
    type LabRecord,
    madeHosts,
    makeDisk,
    readRecord,
    runScript,
    scriptEnvironment,
    slownessOf,
} from "./labFolder";
import { addressOf, defaultHosts, labHostNames } from "./labHosts";
import { cutPower, type HostPlace, initOf, shutDown, switchOn } from "./power";
import { isLabAlive, isSupervised, memoryOf } from "./processes";
import { locked, register, registrationOf, removeIfEmpty, tidyRegistry, unregister } from "./registry";
import { requireLabMachine } from "./requirements";
import { debianReleases } from "./rootfs";
import { type Outcome, outcomeOf } from "./run";

export interface LabHost {
    name: string;
    address: string;
    /** As in known_hosts: "ssh-ed25519 AAAA…". */
    hostKey: string;
}

export interface LabHostStatus extends LabHost {
    on: boolean;
    /** Whether its network cable is unplugged. It stays unplugged across reboots, until `heal`. */
    cut: boolean;
    /** Seconds since it booted; absent when it is off. */
    uptime?: number;
    /** Bytes; absent when it is off. */
    memory?: number;
}

export interface SshOptions {
    /** Standard input of the command. Default: empty. */
    stdin?: string;
    /** Whether to throw an error if the exit status is not 0. Default: true. */
    check?: boolean;
}

/** Prints a progress line. */
export type Say = (words: string) => void;

/**
 * Hosts on this machine, each with its own init, sshd, disk, address, namespaces and control groups.
 * Needs Linux and root: otherwise `up` and `down` throw an error that says so.
 */
export class Lab {
    private constructor(
        readonly name: string,
        /** Contains keys, ssh_config, known_hosts and disks. `down` removes it. */
        readonly folder: string,
    ) {}

    /**
     * Opens a lab of this checkout, whether it is up or not. Default name: $KUBEADM_HA_LAB, else "dev".
     * `state`: state folder of another checkout, for tests.
     */
    static open(name = process.env.KUBEADM_HA_LAB || "dev", state = stateFolder()): Lab {
        if (!/^[a-z][a-z0-9-]{0,10}$/.test(name)) {
            throw new Error(
                `"${name}" cannot be a lab's name: ` +
                    `use 1 to 11 characters of a-z, 0-9 and "-", and start with a letter.`,
            );
        }
        return new Lab(name, join(state, "lab", name));
    }

    /** The first three numbers of the addresses, for example "10.77.0". Known after the first `up`. */
    get subnet(): string {
        return this.record().subnet;
    }

    /** All hosts that the lab can have, switched on or not. */
    get hosts(): LabHost[] {
        return labHostNames.map((name) => this.host(name));
    }

    host(name: string): LabHost {
        return { name, address: addressOf(name, this.subnet), hostKey: hostKeyOf(this.folder, name) };
    }

    /** Path of the ssh configuration with addresses, keys and host keys: `ssh -F` this. */
    get sshConfig(): string {
        return join(this.folder, "ssh_config");
    }

    /**
     * Switches hosts on and waits until each has booted. Can be repeated: running hosts stay on, missing ones are
     * created, and new bundles in the cache appear on all hosts. First removes what is left of a lab of this name that
     * no longer runs, even if it belongs to another checkout.
     * `system`: for hosts that are created.
     */
    async up(
        hosts: string[] = defaultHosts,
        say: Say = () => {},
        system: HostSystem = debianReleases[0],
    ): Promise<void> {
        for (const host of hosts) {
            addressOf(host, ""); // throws on an unknown name before anything changes
        }
        requireLabMachine(this.folder, system);
        await this.locked(say, async () => {
            await this.takeOver(say);
            const record = await this.claim();
            equipFolder(this.folder, record);
            await makeIdentities(this.folder, record.subnet);
            raiseKernelLimits();
            await runScript("raise.sh", [], this.folder, record);
            for (const { version, folder } of finishedBundles()) {
                await this.shelve(version, folder);
            }
            for (const host of hosts) {
                makeDisk(this.folder, record, host, system);
            }
            writeSshConfig(this.folder, record.subnet);
            await Promise.all(hosts.map((host) => this.boot(host, say)));
        });
    }

    /** Shows a folder of this machine on all hosts, read-only, as /media/kubeadm-ha/NAME. */
    async shelve(name: string, folder: string): Promise<void> {
        await runScript("shelve.sh", [name, folder], this.folder, this.record());
    }

    /** Removes everything: processes, network, mounts, control groups, disks and keys. */
    async down(say: Say = () => {}): Promise<void> {
        requireLabMachine(this.folder);
        await this.locked(say, async () => {
            const owner = this.runningElsewhere();
            if (owner) {
                throw new Error(
                    `The lab "${this.name}" that runs on this machine belongs to ${owner}. Take it down there.`,
                );
            }
            await this.sweep();
            rmSync(this.folder, { recursive: true, force: true });
            await unregister(this.name, restoreKernelLimits);
        });
        removeIfEmpty(dirname(this.folder));
        tidyRegistry();
    }

    /** Switches on a host that has a disk, and waits until it has booted. */
    async start(host: string, say: Say = () => {}): Promise<void> {
        this.place(host);
        if (!isLabAlive(this.name)) {
            await this.up([host], say); // the network may be gone, too
        } else {
            await this.boot(host, say);
        }
    }

    /** Simulates a power loss: no process can write data or close a connection. Data on the disk is kept. */
    async crash(host: string): Promise<void> {
        const place = this.place(host);
        if (isSupervised(this.name, host)) {
            await this.setCable(host, "down"); // or the kernel would close the connections of killed processes
            await runScript("pull-plug.sh", [host], this.folder, this.record());
            await cutPower(place);
        }
    }

    /** Shuts the host down cleanly, like its power button. */
    async stop(host: string): Promise<void> {
        await shutDown(this.place(host));
    }

    /** Unplugs the network cable. The host keeps running without network, also after reboots, until `heal`. */
    async cut(host: string): Promise<void> {
        writeFileSync(this.cutMark(this.place(host)), "");
        await this.setCable(host, "down");
    }

    async heal(host: string): Promise<void> {
        rmSync(this.cutMark(this.place(host)), { force: true });
        await this.setCable(host, "up");
    }

    /** Runs a command on a host, as root. */
    async ssh(host: string, command: string, { stdin, check = true }: SshOptions = {}): Promise<Outcome> {
        addressOf(host, this.subnet);
        const outcome = await outcomeOf("ssh", ["-F", this.sshConfig, "-o", "BatchMode=yes", host, command], { stdin });
        if (check && outcome.status !== 0) {
            throw new Error(
                `On ${host}, \`${command}\` failed (${outcome.status}): ${(outcome.stderr || outcome.stdout).trim()}`,
            );
        }
        return outcome;
    }

    /** Opens an interactive ssh session on this terminal. Returns the exit status. */
    async login(host: string, command: string[]): Promise<number> {
        this.place(host);
        const child = spawn("ssh", ["-F", this.sshConfig, host, ...command], { stdio: "inherit" });
        const [status] = await once(child, "close");
        return status ?? 255;
    }

    /** Returns the status of every host that has a disk. Empty before the first `up`. */
    status(): LabHostStatus[] {
        return madeHosts(this.folder).map((name) => {
            const place = this.place(name);
            const facts = { ...this.host(name), cut: existsSync(this.cutMark(place)) };
            if (initOf(place) === undefined) {
                return { ...facts, on: false };
            }
            const booted = statSync(join(this.folder, "hosts", name, "run", "boot_id")).mtimeMs;
            return { ...facts, on: true, uptime: (Date.now() - booted) / 1000, memory: memoryOf(this.name, name) };
        });
    }

    /** Returns the folder of another checkout's lab of this name, if that one runs. */
    runningElsewhere(): string | undefined {
        return isLabAlive(this.name) ? this.foreignOwner() : undefined;
    }

    private async boot(host: string, say: Say): Promise<void> {
        const place = this.place(host);
        const { address } = this.host(host);
        const failed = isSupervised(this.name, host)
            ? []
            : [switchOn(place, scriptEnvironment(this.folder, this.record())).failed];
        if (existsSync(this.cutMark(place))) {
            say(
                `${host} ${address} has no network, so this command does not wait for it. ` +
                    `\`heal ${host}\` reconnects it.`,
            );
            return;
        }
        const over = new AbortController();
        const answers = sshAnswers(address, over.signal, slownessOf(this.folder, host));
        await Promise.race([answers, ...failed]).finally(() => over.abort());
        const result = await bootResult((command) => this.ssh(host, command, { check: false }));
        say(`${host} ${address} ${result}`);
    }

    /**
     * Removes what an earlier run of this lab has left. Throws if the lab still runs and belongs to another checkout,
     * or has lost its files.
     */
    private async takeOver(say: Say): Promise<void> {
        const owner = this.foreignOwner();
        if (!isLabAlive(this.name)) {
            await this.sweep();
        } else if (owner) {
            throw new Error(`A lab "${this.name}" of ${owner} runs on this machine. Use another name: --lab OTHER`);
        } else if (!readRecord(this.folder)) {
            throw new Error(
                `The lab "${this.name}" runs, but its files in ${this.folder} are gone. ` +
                    `Remove it: npm run lab -- down --lab ${this.name}`,
            );
        }
        if (owner) {
            say(`The lab "${this.name}" of ${owner} no longer runs. This checkout now uses its name.`);
        }
    }

    /** Returns the lab's fixed settings: those of its first `up`, or new ones. */
    private async claim(): Promise<LabRecord> {
        const { subnet } = await register(this.name, this.folder, readRecord(this.folder)?.subnet);
        return { name: this.name, subnet };
    }

    /** Removes everything except the files, also if another checkout has left it. */
    private async sweep(): Promise<void> {
        const registration = registrationOf(this.name);
        for (const folder of new Set([this.folder, registration?.folder ?? this.folder])) {
            await runScript("sweep.sh", [], folder, {
                name: this.name,
                subnet: registration?.subnet ?? "",
            });
        }
    }

    private foreignOwner(): string | undefined {
        const owner = registrationOf(this.name)?.folder;
        return owner === this.folder ? undefined : owner;
    }

    private locked(say: Say, work: () => Promise<void>): Promise<void> {
        return locked(this.name, work, (pid) => say(`Waiting for another lab command (process ${pid}) to end.`));
    }

    private record(): LabRecord {
        const record = readRecord(this.folder);
        if (!record) {
            throw new Error(`The lab "${this.name}" does not exist yet. Run: npm run lab -- up --lab ${this.name}`);
        }
        return record;
    }

    private place(host: string): HostPlace {
        addressOf(host, this.subnet);
        if (!madeHosts(this.folder).includes(host)) {
            throw new Error(
                `The lab "${this.name}" has no host ${host} yet. Run: npm run lab -- up ${host} --lab ${this.name}`,
            );
        }
        return { lab: this.name, folder: this.folder, host };
    }

    private cutMark({ host }: HostPlace): string {
        return join(this.folder, "hosts", host, "run", "cut");
    }

    /**
     * Plugs the network cable in or out. A host that is off or rebooting has no cable; its next boot checks the mark.
     */
    private async setCable(host: string, state: "up" | "down"): Promise<void> {
        const { status, stderr } = await outcomeOf("ip", ["-n", `kubeadm-ha.${this.name}`, "link", "set", host, state]);
        if (status !== 0 && isSupervised(this.name, host) && !stderr.includes("Cannot find device")) {
            throw new Error(`The network cable of ${host} cannot be set ${state}: ${stderr.trim()}`);
        }
    }
}
