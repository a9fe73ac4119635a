import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { sshEndpoints } from "../../config/ssh/sshEndpoint";
import { ConfigError } from "../../config/validation/configError";
import { hostStepType } from "../pulumi/pluginTypes";
import { hasPlugin, requirePlugin } from "../pulumi/requirePlugin";
import type { SshAccess } from "../ssh/sshAccess";
import type { StepInState } from "./stepsInState";

export type RunnerName = NonNullable<ClusterPlan["runner"]>;

/** A Command keeps its stdin in the state, and the engine writes the whole state for each operation. */
const manyHosts = 30;

/** @throws ConfigError or RunError if the configuration needs our plugin, and cannot have it */
export function chooseRunner({ runner, drift }: ClusterPlan): RunnerName {
    const chosen = runner ?? (drift || hasPlugin() ? "plugin" : "command");
    if (chosen === "plugin") {
        requirePlugin();
    } else if (drift) {
        const words = "needs 'runner: plugin', because a remote.Command cannot refresh (docs/runners.md)";
        throw new ConfigError([{ path: "cluster.drift", words }]);
    }
    return chosen;
}

/** What does not work well with the official plugin `command`. */
export function commandRunnerWarnings(plan: ClusterPlan, access: SshAccess): string[] {
    const hosts = [...sshEndpoints(plan)].map(([name]) => name);
    const withRsa = hosts.filter((name) => {
        const { hostKey, proxy } = access.connection(name) as { hostKey: unknown; proxy?: { hostKey: unknown } };
        return [hostKey, proxy?.hostKey].some((key) => typeof key === "string" && key.startsWith("ssh-rsa "));
    });
    const warnings: string[] = [];
    if (hosts.length > manyHosts) {
        warnings.push(`With ${hosts.length} hosts, 'runner: plugin' is faster, and needs a far smaller state`);
    }
    if (withRsa.length > 0) {
        warnings.push(
            `The login to ${withRsa.join(", ")} has an RSA host key. remote.Command asks for it with SHA-1, which OpenSSH 8.8 and later refuse. Use the Ed25519 or ECDSA key, or set 'runner: plugin'`,
        );
    }
    return warnings.map((words) => `${words} (docs/runners.md)`);
}

/** The types of the steps record the runner. Those of our plugin lack the inputs that a Command needs. */
export function refuseRunnerMismatch(runner: RunnerName, steps: StepInState[]): void {
    if (runner === "command" && steps.some(({ type }) => type === hostStepType)) {
        throw new pulumi.RunError(
            "This cluster's steps run with the plugin kubeadm-ha, and cannot change to 'runner: command'. No host was changed. Set 'runner: plugin', and name the plugin in Pulumi.yaml (docs/runners.md).",
        );
    }
}
