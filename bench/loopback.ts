import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { ClusterConfig } from "../config/schema/cluster";
import { addPlugin, installed, usePackage } from "../test/support/engine/projects";
import { TestStack } from "../test/support/engine/stack";
import type { StandInHosts } from "../test/support/engine/standInHosts";
import { withStateWrites } from "../test/support/engine/stateWrites";
import { type Cost, measured, plainPulumi } from "./engine";
import { bytes } from "./statistics";

/** Writes the state only once, at the end. This saves time if only the state is needed. */
export const writeStateOnce = { PULUMI_SKIP_CHECKPOINTS: "true", PULUMI_EXPERIMENTAL: "true" };

export type Runner = NonNullable<ClusterConfig["runner"]>;

function installedStack(): TestStack {
    const stack = new TestStack("bench", installed);
    stack.variables = plainPulumi;
    return stack;
}

/**
 * A stack whose hosts are one sshd on loopback that answers for many addresses. Every step is a no-op, so a benchmark
 * measures the engine and SSH, but not the work of the steps.
 */
export class LoopbackStack {
    readonly stack = installedStack();
    /** `setWorkers` writes these two into the configuration. */
    masters = 3;
    settings: Partial<ClusterConfig> = {};

    /** @param commit of the package. Default: the present code */
    constructor(
        private readonly hosts: StandInHosts,
        private readonly runner: Runner = "command",
        commit?: string,
    ) {
        usePackage(this.stack.folder, commit);
        if (runner === "plugin") {
            addPlugin(this.stack.folder);
        }
    }

    /** Sets the number of the cluster's workers. known_hosts has a line for each host. */
    setWorkers(count: number, names: "plain" | "hashed" = "plain"): void {
        const { port, hostKey } = this.hosts;
        const knownHosts = join(this.stack.folder, "known_hosts");
        const master = (_: unknown, index: number) => ({ name: `m${index + 1}`, host: `127.0.0.${index + 11}` });
        const masters = Array.from({ length: this.masters }, master);
        const worker = (_: unknown, index: number) => ({ name: `w${index + 1}`, host: workerAddress(index + 1) });
        const workers = Array.from({ length: count }, worker);
        const loadBalancer = { host: "127.0.0.10" };
        const all = [loadBalancer, ...masters, ...workers];
        writeFileSync(knownHosts, all.map(({ host }) => `[${host}]:${port} ${hostKey}\n`).join(""));
        if (names === "hashed") {
            execFileSync("ssh-keygen", ["-q", "-H", "-f", knownHosts], { stdio: "ignore" });
        }
        this.stack.configure({
            cluster: {
                kubernetesVersion: "1.37.2",
                runner: this.runner,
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

    /** Adds the workers from `number` + 1 to `last` to the state, as copies of the resources of worker `number`. */
    copyWorker(number: number, last: number): void {
        const state = JSON.parse(this.stack.export("--show-secrets"));
        const resources = state.deployment.resources as StateResource[];
        const own = resources
            .filter(({ urn }) => `${urn}-`.includes(`::bench-w${number}-`))
            .map((one) => JSON.stringify(one));
        const names = new RegExp(`\\bw${number}\\b`, "g");
        const addresses = new RegExp(`\\b${workerAddress(number).replaceAll(".", "\\.")}\\b`, "g");
        for (let copy = number + 1; copy <= last; copy++) {
            resources.push(
                ...own.map((text) =>
                    JSON.parse(text.replace(names, `w${copy}`).replace(addresses, workerAddress(copy))),
                ),
            );
        }
        this.stack.import(JSON.stringify(state));
    }
}

/** Returns the address of a worker. Numbers begin at 1. */
function workerAddress(number: number): string {
    const index = number - 1;
    return `127.1.${index >> 8}.${index & 0xff}`;
}

/** A stack of the bare program, whose resources do nothing. */
export class BareStack {
    readonly stack = installedStack();

    constructor() {
        copyFileSync(join(__dirname, "bare.js"), join(this.stack.folder, "index.js"));
    }

    /** Sets the numbers of resources and components to those of the other stack. */
    setLike({ resources, components }: Counts): void {
        for (const [name, value] of Object.entries({ resources: resources - components, components })) {
            this.stack.pulumi(["config", "set", name, String(value)]);
        }
    }
}

/** Runs a comparison on a stack with this number of workers, and on one with as many resources that do nothing. */
export async function besideBare<Result>(
    hosts: StandInHosts,
    workers: number,
    counts: Counts,
    compare: (own: LoopbackStack, bare: BareStack) => Promise<Result>,
    runner?: Runner,
): Promise<Result> {
    const own = new LoopbackStack(hosts, runner);
    const bare = new BareStack();
    try {
        own.setWorkers(workers);
        bare.setLike(counts);
        return await compare(own, bare);
    } finally {
        own.stack.remove();
        bare.stack.remove();
    }
}

export interface Counts {
    /** All resources that a program registers, except the stack and its providers. */
    resources: number;
    components: number;
}

/**
 * Returns a function that computes what a cluster with a number of workers registers. It is based on the plans of two
 * small clusters.
 */
export function countsFor(hosts: StandInHosts, runner?: Runner): (workers: number) => Counts {
    const [one, two] = [1, 2].map((workers) => {
        const own = new LoopbackStack(hosts, runner);
        try {
            own.setWorkers(workers);
            return counted(own.stack.plan().map(({ type }) => type));
        } finally {
            own.stack.remove();
        }
    });
    const grown = (first: number, second: number, workers: number) => first + (second - first) * (workers - 1);
    return (workers) => ({
        resources: grown(one.resources, two.resources, workers),
        components: grown(one.components, two.components, workers),
    });
}

function counted(types: string[]): Counts {
    const own = types.filter((type) => type !== "pulumi:pulumi:Stack" && !type.startsWith("pulumi:providers:"));
    return { resources: own.length, components: own.filter((type) => type.startsWith("kubeadm:")).length };
}

/** `pulumi up` as the benchmarks run it. */
export const up = ["up", "--yes", "--skip-preview"];

export interface CostOfUp extends Cost {
    /** Of the state. */
    writes: number;
}

export async function costOfUp(stack: TestStack): Promise<CostOfUp> {
    const { result, writes } = await withStateWrites(stateFile(stack), () => measured(stack, up));
    return { ...result, writes };
}

interface StateResource {
    urn: string;
    inputs?: Record<string, unknown>;
    outputs?: Record<string, unknown>;
}

/** Returns the bytes of a host's resources in the state, without indentation. */
export function sizeOfHost(stack: TestStack, host: string): number {
    const resources = JSON.parse(readFileSync(stateFile(stack), "utf8")).checkpoint.latest.resources as StateResource[];
    return JSON.stringify(resources.filter(({ urn }) => `${urn}-`.includes(`::bench-${host}-`))).length;
}

/**
 * Returns the sizes in a worker's state. Each row is a resource, with the bytes of its connection, of its stdin, of the
 * rest, and of all.
 */
export function stateOfWorker(stack: TestStack, worker: string): string[][] {
    const { checkpoint } = JSON.parse(readFileSync(stateFile(stack), "utf8"));
    const resources = checkpoint.latest.resources as StateResource[];
    return resources.flatMap((resource) => {
        const [found, step = "component"] = new RegExp(`::bench-${worker}(?:-([a-z-]+))?$`).exec(resource.urn) ?? [];
        if (found === undefined) {
            return [];
        }
        const size = (value: unknown) => JSON.stringify(value)?.length ?? 0;
        const both = (input: string) => size(resource.inputs?.[input]) + size(resource.outputs?.[input]);
        const [connection, stdin, all] = [both("connection"), both("stdin"), size(resource)];
        return [[step, ...[connection, stdin, all - connection - stdin, all].map(bytes)]];
    });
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
