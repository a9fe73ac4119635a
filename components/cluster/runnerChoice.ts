import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { sshEndpoints } from "../../config/ssh/sshEndpoint";
import { ConfigError } from "../../config/validation/configError";
import { isMocked } from "../pulumi/mocks";
import { hostStepType } from "../pulumi/pluginTypes";
import { pluginOfProject, requirePlugin } from "../pulumi/requirePlugin";
import { stateHasType } from "../pulumi/stateHasType";
import { commandRunner } from "../ssh/commandRunner";
import { type LastOutputsOf, pluginRunner, type StepRunner } from "../ssh/stepRunner";
import type { StepInState } from "./previousCluster";
import { askPlugin } from "./progress";

type RunnerName = NonNullable<ClusterPlan["runner"]>;

/** A Command keeps its stdin in the state, and the engine writes the whole state for each operation. */
const manyHosts = 100;

/** What differs between the two runners (docs/runners.md). */
export interface Runner {
    name: RunnerName;
    warnings: string[];
    /** @param state of the stack before this run */
    forSteps(state: Promise<LastOutputsOf>): StepRunner;
    /** Returns the warnings. @throws RunError if it cannot take over the steps that the state has */
    takeOver(steps: StepInState[]): string[];
    /** Returns the steps whose hosts do not answer. */
    unreached(): Promise<string[]>;
}

/** @throws ConfigError or RunError if the configuration needs our plugin, and cannot have it */
export function chooseRunner(plan: ClusterPlan): Runner {
    const name = plan.runner ?? (plan.drift || defaultsToPlugin() ? "plugin" : "command");
    return name === "plugin" ? withPlugin(plan) : withCommands(plan);
}

function withPlugin(plan: ClusterPlan): Runner {
    requirePlugin();
    return {
        name: "plugin",
        warnings: [],
        forSteps: () => pluginRunner,
        takeOver(steps: StepInState[]): string[] {
            const usesCommands = steps.length > 0 && steps.every(({ type }) => type !== hostStepType);
            const warning =
                "This run moves the steps from remote.Command to the plugin kubeadm-ha, and there is no way back. To keep them, set 'runner: command' (docs/runners.md)";
            // The plugin can become the default only because this machine has it.
            return usesCommands && !plan.runner ? [warning] : [];
        },
        unreached: askPlugin,
    };
}

function withCommands(plan: ClusterPlan): Runner {
    if (plan.drift) {
        const words = "needs 'runner: plugin', because a remote.Command cannot refresh (docs/runners.md)";
        throw new ConfigError([{ path: "cluster.drift", words }]);
    }
    return {
        name: "command",
        warnings: commandRunnerWarnings(plan, process.env.SSH_AUTH_SOCK),
        forSteps: commandRunner,
        takeOver(steps: StepInState[]): string[] {
            // The steps of our plugin lack the inputs that a Command needs.
            if (steps.some(({ type }) => type === hostStepType)) {
                throw new pulumi.RunError(
                    "This cluster's steps run with the plugin kubeadm-ha, and cannot change to 'runner: command'. No host was changed. Set 'runner: plugin', and name the plugin in Pulumi.yaml (docs/runners.md).",
                );
            }
            return [];
        },
        unreached: async () => [],
    };
}

/** If the project cannot be seen, a stack keeps the plugin that its state has. */
function defaultsToPlugin(): boolean {
    return pluginOfProject() ?? (isMocked() || stateHasType(hostStepType) !== false);
}

/** What does not work well with the official plugin `command`. Source: its provider/pkg/provider/remote/connection.go */
export function commandRunnerWarnings(plan: ClusterPlan, agentSocket: string | undefined): string[] {
    const hosts = [...sshEndpoints(plan)].length;
    const warnings: string[] = [];
    if (hosts > manyHosts) {
        warnings.push(`With ${hosts} hosts, 'runner: plugin' is faster, and needs a far smaller state`);
    }
    if (agentSocket && !existsSync(agentSocket)) {
        warnings.push(
            `The SSH agent at ${agentSocket} is gone, so remote.Command cannot log in, even with a key. Unset SSH_AUTH_SOCK, or start the agent`,
        );
    }
    return warnings.map((words) => `${words} (docs/runners.md)`);
}
