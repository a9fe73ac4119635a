import { readFileSync } from "node:fs";
import { join } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { withSecretsMarked } from "../pulumi/keepSecret";
import { withoutComments } from "../ssh/hostScripts";
import type { HostStep } from "../ssh/hostStep";

/** Without comments, because the engine prints the command if it fails. */
const script = withoutComments(readFileSync(join(__dirname, "upgradeGate.sh"), "utf8"));

/**
 * The user's commands `upgrade.before` and `upgrade.after`. They run on this machine, `before` once when the first node
 * is about to be upgraded, and `after` after each upgraded node. If one fails, no other node is upgraded.
 */
export class UpgradeGates {
    private readonly passed = new Map<pulumi.Resource, pulumi.Resource>();

    /** @param kubeconfig the administrator's, for the commands */
    constructor(
        private readonly cluster: string,
        private readonly plan: ClusterPlan,
        private readonly kubeconfig: pulumi.Output<string>,
        private readonly opts: pulumi.CustomResourceOptions,
    ) {}

    /** Runs `before` after the masters have staged the new version. */
    before(staged: HostStep[]): void {
        const reports = pulumi.all(staged.map(({ stdout }) => stdout)).apply((outputs) => outputs.join("\n"));
        const gate = this.gate("before", this.plan.upgrade.before, reports, { dependsOn: staged });
        if (gate) {
            for (const command of staged) {
                this.passed.set(command, gate);
            }
        }
    }

    /** Runs `after` after a node's step `maintain`. */
    after(node: string, maintained: HostStep): void {
        const gate = this.gate(`after-${node}`, this.plan.upgrade.after, maintained.stdout, { dependsOn: maintained });
        if (gate) {
            this.passed.set(maintained, gate);
        }
    }

    /** Adds the gates behind these steps, for a step that must wait for both. */
    behind(steps: pulumi.Resource[]): pulumi.Resource[] {
        return [...new Set([...steps, ...steps.flatMap((step) => this.passed.get(step) ?? [])])];
    }

    /** @param reports output of steps; a node that is upgraded reports "from=VERSION" */
    private gate(
        name: string,
        command: string | undefined,
        reports: pulumi.Output<string>,
        opts: pulumi.CustomResourceOptions,
    ): local.Command | undefined {
        const { kubernetesVersion } = this.plan;
        const upgrade = reports.apply((text) => {
            const from = /^from=(\S+)$/m.exec(text ?? "")?.[1];
            return from ? `${from} ${kubernetesVersion}` : "";
        });
        return command === undefined
            ? undefined
            : new local.Command(
                  `${this.cluster}-upgrade-${name}`,
                  {
                      create: script,
                      update: script,
                      environment: {
                          ...withSecretsMarked({ GATE: command }),
                          NODE: name.replace(/^(after-|before$)/, ""),
                          UPGRADE: upgrade,
                      },
                      stdin: this.kubeconfig,
                  },
                  { ...this.opts, ...opts },
              );
    }
}
