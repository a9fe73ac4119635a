import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { ClusterConfig } from "../config/schema/cluster";
import { installed, usePackage } from "../test/support/engine/projects";
import { TestStack } from "../test/support/engine/stack";
import type { StandInHosts } from "../test/support/engine/standInHosts";
import { withStateWrites } from "../test/support/engine/stateWrites";
import { type Cost, measured, plainPulumi } from "./engine";

/** Writes the state only once, at the end. This saves time if only the state is needed. */
export const writeStateOnce = { PULUMI_SKIP_CHECKPOINTS: "true", PULUMI_EXPERIMENTAL: "true" };

/**
 * A stack whose hosts are one sshd on loopback that answers for many addresses. Every step is a no-op, so a benchmark
 * measures the engine and SSH, but not the work of the steps.
 */
export class LoopbackStack {
    readonly stack = new TestStack("bench", installed);
    /** `setWorkers` writes these two into the configuration. */
    masters = 3;
    settings: Partial<ClusterConfig> = {};

    /** @param commit of the package. Default: the present code */
    constructor(
        private readonly hosts: StandInHosts,
        commit?: string,
    ) {
        usePackage(this.stack.folder, commit);
        this.stack.variables = plainPulumi;
    }

    /** Sets the number of the cluster's workers. known_hosts has a line for each host. */
    setWorkers(count: number): void {
        const { port, hostKey } = this.hosts;
        const knownHosts = join(this.stack.folder, "known_hosts");
        const master = (_: unknown, index: number) => ({ name: `m${index + 1}`, host: `127.0.0.${index + 11}` });
        const masters = Array.from({ length: this.masters }, master);
        const worker = (_: unknown, index: number) => ({ name: `w${index + 1}`, host: workerAddress(index + 1) });
        const workers = Array.from({ length: count }, worker);
        const loadBalancer = { host: "127.0.0.10" };
        const all = [loadBalancer, ...masters, ...workers];
        writeFileSync(knownHosts, all.map(({ host }) => `[${host}]:${port} ${hostKey}\n`).join(""));
        this.stack.configure({
            cluster: {
                kubernetesVersion: "1.37.2",
                runner: "command",
                ssh: { port, privateKeyFile: this.hosts.privateKeyFile(), knownHosts },
                loadBalancer,
                masters,
                // A /24 for each of thousands of nodes. No add-ons, because there is no API server.
                network: { cni: "none", podSubnet: "172.16.0.0/12" },
                ...this.settings,
            },
        });
        const workersFile = join(this.stack.folder, "workers.yaml");
        writeFileSync(workersFile, stringify(workers));
        this.stack.pulumi(["config", "set", "workersFile", workersFile]);
    }
}

/** Returns the address of a worker. Numbers begin at 1. */
function workerAddress(number: number): string {
    const index = number - 1;
    return `127.1.${index >> 8}.${index & 0xff}`;
}

/** `pulumi up` as the benchmarks run it. */
export const up = ["up", "--yes", "--skip-preview"];

export interface CostOfUp extends Cost {
    /** Of the state. */
    writes: number;
}

export async function costOfUp(stack: TestStack, args = up): Promise<CostOfUp> {
    const { result, writes } = await withStateWrites(stateFile(stack), () => measured(stack, args));
    return { ...result, writes };
}

/** Returns the size of the stack's state in the file backend, in bytes. */
export function stateSize(stack: TestStack): number {
    return statSync(stateFile(stack)).size;
}

function stateFile(stack: TestStack): string {
    const file = stack.stateFiles().find((path) => new RegExp(`/stacks/.*/${stack.name}\\.json(\\.zst)?$`).test(path));
    if (!file) {
        throw new Error("There is no state");
    }
    return file;
}
