import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { ensureTools } from "../../../toolchain/buildTools";
import { cgroup2Root } from "./cgroupRoot";

/** The kernel changes the first two by itself. The others belong to the cables of labs. */
const ignored = /^\/proc\/sys\/kernel\/(ns_last_pid|perf_event_max_sample_rate)$|\/(conf|neigh)\/lab-/;

/** What lab hosts could change of the kernel that they share with this machine. */
export interface MachineKernel {
    /** Values by file. */
    sysctls: Record<string, string>;
    /** The BPF programs of the cgroups outside lab hosts. */
    programs: string[];
}

export function machineKernel(files = sysctlFiles()): MachineKernel {
    return {
        sysctls: Object.fromEntries(files.map((file) => [file, valueIn(file)])),
        programs: cgroupPrograms().filter((line) => !/\/kubeadm-ha-lab\/[^/]+\/[^/]+/.test(line)),
    };
}

/** Leaves out the sysctls of modules that hosts have loaded since. */
export function assertUnchanged(before: MachineKernel): void {
    assert.deepEqual(machineKernel(Object.keys(before.sysctls)), before);
}

/** "CGROUP NAME" of each BPF program, except those that systemd attaches to its units. */
export function cgroupPrograms(): string[] {
    ensureTools(["bpftool"]);
    const root = cgroup2Root();
    const tree = JSON.parse(execFileSync("bpftool", ["--json", "cgroup", "tree", root], { encoding: "utf8" }));
    return tree.flatMap(({ cgroup, programs }) =>
        programs.filter(({ name }) => !name.startsWith("sd_")).map(({ name }) => `${cgroup} ${name}`),
    );
}

function sysctlFiles(): string[] {
    return readdirSync("/proc/sys", { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name))
        .filter((file) => !ignored.test(file) && (statSync(file).mode & 0o600) === 0o600);
}

function valueIn(file: string): string {
    try {
        return readFileSync(file, "utf8").trim();
    } catch (error) {
        // An IPv6 secret that is not set cannot be read.
        return error.code;
    }
}
