import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type SshEndpoint, sshEndpoints } from "../../config/ssh/sshEndpoint";
import { isMocked } from "../pulumi/mocks";
import { hostStepType } from "../pulumi/pluginTypes";
import { pluginOfProject, requirePlugin } from "../pulumi/requirePlugin";
import { commandRunner } from "../ssh/commandRunner";
import { type LastOutputsOf, pluginRunner, type StepRunner } from "../ssh/stepRunner";
import type { StepInState } from "./previousCluster";

type RunnerName = NonNullable<ClusterPlan["runner"]>;

/** A Command keeps its stdin in the state, and the engine writes the whole state for each operation. */
const manyHosts = 100;
const manyHostsWithBucket = 30;

/** In a creation, which has the most. */
const loginsPerHost = 2;

/** What the warnings depend on, besides the cluster. */
interface Surroundings {
    /** Only `init` knows it: the engine does not tell a program. */
    backendUrl?: string;
    platform?: NodeJS.Platform;
}

/** What differs between the two runners (docs/ssh.md#runners). */
export interface Runner {
    name: RunnerName;
    warnings: string[];
    /** @param state of the stack before this run */
    forSteps(state: Promise<LastOutputsOf>): StepRunner;
}

/**
 * @param steps those in the state
 * @throws RunError if the configuration needs our plugin, and cannot have it
 */
export function chooseRunner(plan: ClusterPlan, steps: StepInState[]): Runner {
    const former = runnerOf(steps);
    const name = plan.runner ?? former ?? ((pluginOfProject() ?? isMocked()) ? "plugin" : "command");
    // The steps of our plugin lack the inputs that a Command needs.
    if (former === "plugin" && name === "command") {
        throw new pulumi.RunError(
            "This cluster's steps run with the plugin kubeadm-ha, and cannot change to 'runner: command'. No host was changed. Set 'runner: plugin', and name the plugin in Pulumi.yaml (docs/ssh.md#runners).",
        );
    }
    return name === "plugin" ? withPlugin() : withCommands(plan);
}

/** There is no way back from the plugin, so only the setting moves a cluster to it. */
function runnerOf(steps: StepInState[]): RunnerName | undefined {
    if (steps.length === 0) {
        return undefined;
    }
    return steps.some(({ type }) => type === hostStepType) ? "plugin" : "command";
}

function withPlugin(): Runner {
    requirePlugin();
    return { name: "plugin", warnings: [], forSteps: () => pluginRunner };
}

function withCommands(plan: ClusterPlan): Runner {
    return {
        name: "command",
        warnings: commandRunnerWarnings(plan, process.env.SSH_AUTH_SOCK),
        forSteps: commandRunner,
    };
}

/** What does not work well with the official plugin `command`. Source: its provider/pkg/provider/remote/connection.go */
export function commandRunnerWarnings(
    plan: ClusterPlan,
    agentSocket: string | undefined,
    { backendUrl = "", platform = process.platform }: Surroundings = {},
): string[] {
    const hosts = [...sshEndpoints(plan).values()];
    const isBucket = /^(s3|gs|azblob):/.test(backendUrl);
    const warnings: string[] = [];
    if (hosts.length > (isBucket ? manyHostsWithBucket : manyHosts)) {
        const size = `${hosts.length} hosts${isBucket ? " and the state in a bucket" : ""}`;
        warnings.push(`With ${size}, 'runner: plugin' is faster, and needs a far smaller state`);
    }
    const agents = hosts.flatMap((host) => agentsOnWay(host, agentSocket));
    if (agentSocket && agents.includes(agentSocket) && !existsSync(agentSocket)) {
        warnings.push(
            `The SSH agent at ${agentSocket} is gone, so remote.Command cannot log in, even with a key. Unset SSH_AUTH_SOCK, or start the agent`,
        );
    }
    const connections = loginsPerHost * agents.length;
    if (connections > connectionsOfAgent(platform)) {
        warnings.push(
            `A run that changes all hosts leaves about ${connections} connections to the SSH agent open, because remote.Command closes none. The agent may then stop answering, so that the run hangs. Set 'runner: plugin', or ssh.privateKeyFile`,
        );
    }
    return warnings.map((words) => `${words} (docs/ssh.md#runners)`);
}

/** A Command connects to the agent for the host and for its bastion, even with the secret `sshPrivateKey`. A key file has its own. */
function agentsOnWay({ route, bastion, privateKeyFile }: SshEndpoint, agentSocket: string | undefined): string[] {
    const agent = route?.agent ?? agentSocket;
    return [...(agent && !privateKeyFile ? [agent] : []), ...(bastion ? agentsOnWay(bastion, agentSocket) : [])];
}

/** The usual limit of open files, less the agent's own and those for the steps of the whole cluster. */
function connectionsOfAgent(platform: NodeJS.Platform): number {
    return (platform === "darwin" ? 256 : 1024) - 16;
}
