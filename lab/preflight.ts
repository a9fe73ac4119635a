import type { Machine } from "./machine";
import { devLab, devSubnet } from "./registry";
import { labProblems } from "./requirements";

/** What `npm start` finds when it begins. */
export interface Start {
    labFolder: string;
    labExists: boolean;
    /** Another checkout's folder, if its lab of the same name runs. */
    runningElsewhere?: string;
    cacheFolder: string;
    toolchainExists: boolean;
}

export interface Findings {
    problems: string[];
    warnings: string[];
}

const gigabyte = 1e9;

/** In GB, for three masters and a worker. A machine with 4 GB of memory passes, although its kernel takes some. */
const needed = { memory: 3.5, hosts: 7, downloads: 2, build: 15 };

/** For the lab's network, flannel and kube-proxy. */
const modules = ["veth", "bridge", "br_netfilter", "vxlan", "nf_tables"];

/** Finds everything that would stop `npm start` later, so that nobody waits for a build to learn of it. */
export function preflight(machine: Machine, start: Start): Findings {
    const problems = labProblems(machine, start.labFolder);
    if (machine.platform !== "linux") {
        return { problems, warnings: [] };
    }
    if (start.runningElsewhere) {
        problems.push(
            `The lab of another checkout runs on the addresses ${devSubnet}.0/24: ${start.runningElsewhere}. ` +
                "Run this in that checkout: npm run lab -- down",
        );
    }
    const disk = diskProblems(machine, start, needed.downloads);
    const ofCluster = [...moduleProblems(machine), ...memoryProblems(machine), ...addressProblems(machine), ...disk];
    const ofBuild = disk.length > 0 ? [] : diskProblems(machine, start, needed.build);
    const warnings = ofBuild.map((problem) => `If the official downloads are unreachable: ${problem}`);
    // An existing lab may work in spite of these.
    return start.labExists
        ? { problems, warnings: [...ofCluster, ...warnings] }
        : { problems: [...problems, ...ofCluster], warnings };
}

function moduleProblems(machine: Machine): string[] {
    const missing = modules.filter((name) => machine.hasModule(name) === false);
    return missing.length === 0
        ? []
        : [`The cluster's network needs these kernel modules: ${missing.join(", ")}. Install them for this kernel.`];
}

function memoryProblems(machine: Machine): string[] {
    const memory = machine.memoryBytes();
    return memory < needed.memory * gigabyte
        ? [`The cluster needs ${needed.memory} GB of memory, and there are ${format(memory)}. Use a larger machine.`]
        : [];
}

/** A wider route, such as a VPN's 10.0.0.0/8, does not matter: the lab's own is more specific. */
function addressProblems(machine: Machine): string[] {
    return machine
        .routes()
        .filter(({ device }) => device !== `lab-${devLab}`)
        .filter(({ network, prefixLength }) => prefixLength >= 24 && network.startsWith(`${devSubnet}.`))
        .map(
            ({ device, network, prefixLength }) =>
                `The lab needs the addresses ${devSubnet}.0/24, and ${network}/${prefixLength} is in use on ${device}. ` +
                "Disconnect that network, or use a lab with other addresses (docs/contributing/lab.md).",
        );
}

/** @param toolchain size of a new toolchain in GB */
function diskProblems(machine: Machine, start: Start, toolchain: number): string[] {
    const uses = [
        ...(start.labExists ? [] : [{ folder: start.labFolder, size: needed.hosts }]),
        ...(start.toolchainExists ? [] : [{ folder: start.cacheFolder, size: toolchain }]),
    ].map((use) => ({ ...use, ...machine.diskOf(use.folder) }));
    return [...new Set(uses.map(({ id }) => id))].flatMap((disk) => {
        const onDisk = uses.filter(({ id }) => id === disk);
        const total = onDisk.reduce((sum, { size }) => sum + size, 0);
        const [{ freeBytes }] = onDisk;
        const folders = onDisk.map(({ folder }) => folder).join(" and ");
        return freeBytes < total * gigabyte
            ? [`${total} GB are needed for ${folders}, and ${format(freeBytes)} are free. Make room on that disk.`]
            : [];
    });
}

function format(bytes: number): string {
    return `${Math.floor((bytes / gigabyte) * 10) / 10} GB`;
}
