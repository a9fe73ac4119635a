import { readFileSync } from "node:fs";
import { join } from "node:path";
import { deliver, stepInput } from "../../../components/hostFiles/delivery";
import { drainSettings } from "../../../components/hostFiles/drainSettings";
import { shellSettings } from "../../../components/hostFiles/hostSettings";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { steps } from "../../../components/pulumi/steps";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { projectFolder } from "../../../toolchain/projectState";
import { externalCa } from "../configs/examples";
import { type Registered, register } from "../engine/register";
import { testCa } from "../pki/testCa";
import { recordsIn } from "../records";
import { addresses } from "./configs";

export interface Step {
    host: string;
    name: string;
    /** @param printed the latest stdout of each step, by its name */
    input(printed: Record<string, string>): Promise<{ args: string[]; stdin: string }>;
}

/** The resources of each cluster and configuration. The test files of a process share them. */
const registrations = new Map<string, Promise<Registered[]>>();

/**
 * Returns a function that selects steps of a host, with the arguments and stdin that the components give them.
 * @param cluster "other" has a different id and CA
 */
export function stepsOf(config: ClusterConfig, cluster: "ours" | "other" = "ours") {
    const key = JSON.stringify([cluster, config]);
    return (host: string, ...names: string[]): Step[] =>
        names.map((name) => ({
            host,
            name,
            async input() {
                const resources = registrations.get(key) ?? register([cluster, config]);
                registrations.set(key, resources);
                const { args, stdin } = inputIn(await resources, config, addresses[host], name);
                return { args, stdin: cluster === "ours" ? stdin : withOtherCa(stdin) };
            },
        }));
}

/** Arguments and stdin of a step on the host with this address. */
export function inputIn(resources: Registered[], config: ClusterConfig, address: string, step: string) {
    const input = inputOfResource(resources, address, step) ?? inputOfHook(resources, config, address, step);
    if (!input) {
        throw new Error(`No resource or record runs the step ${step} on ${address}`);
    }
    return input;
}

function inputOfResource(resources: Registered[], address: string, step: string) {
    for (const resource of resources.filter(({ inputs }) => inputs.connection)) {
        const inputs = revealed(resource.inputs) as Registered["inputs"];
        for (const operation of ["create", "update", "delete"]) {
            const [name, ...args] = /kubeadm-ha\/step ([^']+)/.exec(inputs[operation])?.[1].split(" ") ?? [];
            if (name === step && inputs.connection.host === address) {
                const stdin: string = inputs.stdin;
                // The host has the scripts already, which a first step gets in the first line.
                return { args, stdin: stdin.slice(stdin.indexOf("#")) };
            }
        }
    }
    return undefined;
}

const removalOfRole = {
    master: ["leave", "reset"],
    worker: ["leave", "reset"],
    etcd: ["leave-etcd", "reset"],
    "load-balancer": ["remove-load-balancer"],
};

/** Mocks run no hooks. test/unit/components/leave.test.ts compares this with what the real one sends. */
function inputOfHook(resources: Registered[], config: ClusterConfig, address: string, script: string) {
    const record = [...recordsIn(resources).values()].find(
        ({ login, role, step }) =>
            login?.connection.host === address &&
            (step ? steps[step].undo === script : removalOfRole[role].includes(script)),
    );
    const cas = { path: "/run/kubeadm-ha/cas-of-run.crt", mode: "0644", content: trustedCasIn(resources) };
    return (
        record && {
            args: [...(record.args ?? []), `--confirmed=${record.host}`],
            stdin: stepInput(record.cluster, [cas, drainSettings(planCluster(config).drain)]),
        }
    );
}

/** The CAs that the first steps deliver. Empty if there is no such file. */
export function trustedCasIn(resources: Registered[]): string {
    const input = resources.map(({ inputs }) => revealed(inputs.stdin) ?? "").join("");
    return /\/cluster-ca\.crt\n(.*?)#end/s.exec(input)?.[1] ?? "";
}

function withOtherCa(stdin: string): string {
    return stdin.replaceAll(testCa.certificate, readFileSync(join(projectFolder, externalCa.caFile), "utf8"));
}

/**
 * A step of `npm run recover` or `npm run snapshot`. These commands need a stack and SSH, so tests name the input.
 * @param settings variables by the name of their file in /run/kubeadm-ha
 */
export function commandStep(
    host: string,
    name: string,
    settings: (printed: Record<string, string>) => Record<string, Record<string, string>> = () => ({}),
): Step {
    return {
        host,
        name,
        async input(printed) {
            const files = Object.entries(settings(printed)).map(([file, variables]) => ({
                path: `/run/kubeadm-ha/${file}`,
                mode: "0600",
                content: shellSettings(variables),
            }));
            return { args: name === "reset" ? ["--confirmed"] : [], stdin: deliver(files) };
        },
    };
}
