import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { sshEndpoints } from "../../config/ssh/sshEndpoint";
import { ConfigError } from "../../config/validation/configError";
import { isMocked } from "../pulumi/mocks";
import { hostStepType } from "../pulumi/pluginTypes";
import { pluginOfProject, requirePlugin } from "../pulumi/requirePlugin";
import { stateHasType } from "../pulumi/stateHasType";
import type { StepInState } from "./previousCluster";

export type RunnerName = NonNullable<ClusterPlan["runner"]>;

/** A Command keeps its stdin in the state, and the engine writes the whole state for each operation. */
const manyHosts = 30;

/** @throws ConfigError or RunError if the configuration needs our plugin, and cannot have it */
export function chooseRunner({ runner, drift }: ClusterPlan): RunnerName {
    const chosen = runner ?? (drift || defaultsToPlugin() ? "plugin" : "command");
    if (chosen === "plugin") {
        requirePlugin();
    } else if (drift) {
        const words = "needs 'runner: plugin', because a remote.Command cannot refresh (docs/runners.md)";
        throw new ConfigError([{ path: "cluster.drift", words }]);
    }
    return chosen;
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

/** The plugin can become the default only because this machine has it. */
export function migrationWarnings(runner: RunnerName, plan: ClusterPlan, steps: StepInState[]): string[] {
    const usesCommands = steps.length > 0 && steps.every(({ type }) => type !== hostStepType);
    const words =
        "This run moves the steps from remote.Command to the plugin kubeadm-ha, and there is no way back. To keep them, set 'runner: command' (docs/runners.md)";
    return usesCommands && runner === "plugin" && !plan.runner ? [words] : [];
}

/** The types of the steps record the runner. Those of our plugin lack the inputs that a Command needs. */
export function refuseRunnerMismatch(runner: RunnerName, steps: StepInState[]): void {
    if (runner === "command" && steps.some(({ type }) => type === hostStepType)) {
        throw new pulumi.RunError(
            "This cluster's steps run with the plugin kubeadm-ha, and cannot change to 'runner: command'. No host was changed. Set 'runner: plugin', and name the plugin in Pulumi.yaml (docs/runners.md).",
        );
    }
}
