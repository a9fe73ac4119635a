import { ensureTools } from "../toolchain/buildTools";
import { withSudo } from "../toolchain/sudo";
import type { HostSystem } from "./labFolder";
import { Machine } from "./machine";

/** Throws an error if this machine cannot run a lab. Installs missing tools. */
export function requireLabMachine(folder: string, system?: HostSystem): void {
    refuseMachine(labProblems(new Machine(), folder));
    ensureTools(["filefrag", "ip", "nsenter", "ssh", "ssh-keygen"]);
    if (system === "vm") {
        requireEmulator();
    }
}

function requireEmulator(): void {
    if (process.arch !== "x64") {
        throw new Error(`A virtual machine needs an amd64 machine, and this is ${process.arch}. Leave out --vm.`);
    }
    ensureTools(["qemu-system-x86_64"]);
}

/** Throws one error that lists all problems, if there are any. */
export function refuseMachine(problems: string[]): void {
    if (problems.length > 0) {
        throw new Error(
            `This machine cannot run the lab:\n${problems.map((problem) => `  - ${problem}\n`).join("")}` +
                "Without a lab, 'npm run preview' shows the plan of its cluster. README.md shows how to use your own hosts.",
        );
    }
}

/** Returns all reasons why no host could boot with its disk in this folder. */
export function labProblems(machine: Machine, folder: string): string[] {
    if (machine.platform !== "linux") {
        return [`A lab needs Linux, and this is ${machine.platform}.`];
    }
    const problems: string[] = [];
    if (!machine.isRoot) {
        const script = process.env.npm_lifecycle_event ?? "start";
        const command = script === "start" ? "npm start" : `npm run ${script} -- ${process.argv.slice(2).join(" ")}`;
        problems.push(
            `A lab needs root: its hosts have their own namespaces, mounts and network. Run: ${withSudo(command)}`,
        );
    } else if (machine.isUnprivileged()) {
        problems.push(
            "A lab needs mounts, devices and networks, which root may not create here, as in an unprivileged container. Use a virtual machine.",
        );
    }
    const missing = ["cgroup", "overlay"].filter((type) => !machine.hasFileSystem(type));
    if (missing.length > 0) {
        problems.push(
            `A lab needs a kernel with ${missing.join(" and ")} file systems, which this one lacks. ` +
                "Boot your distribution's standard kernel.",
        );
    }
    if (!machine.hasControlGroups()) {
        problems.push(
            "A lab needs control groups. Mount them at /sys/fs/cgroup " +
                '(version 2, or version 1 with the hierarchy "systemd").',
        );
    }
    if (/[\s:,"\\]/.test(folder)) {
        problems.push(
            "The path of the hosts' disks must not contain a blank, colon, comma, quote or backslash, because " +
                `overlay mounts do not support them: ${folder}. Move the checkout.`,
        );
    }
    return problems;
}
