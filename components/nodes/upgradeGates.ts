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

/** What a command runs for. upgradeGate.sh describes the variables. */
interface Occasion {
    name: "upgrade" | "maintenance";
    variables: Record<string, pulumi.Output<string>>;
}

/**
 * The user's commands `upgrade.before` and `upgrade.after`. They run on this machine, `before` once when the first node
 * is about to be upgraded, and `after` after each upgraded node. If one fails, no other node is upgraded. They run in
 * a round of maintenance, too.
 */
export class UpgradeGates {
    private readonly passed = new Map<unknown, pulumi.Resource>();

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
        const gate = this.gate("before", this.plan.upgrade.before, this.upgradeIn(reports), { dependsOn: staged });
        if (gate) {
            for (const command of staged) {
                this.passed.set(command, gate);
            }
        }
    }

    /** Runs `after` after a node's step `maintain`. */
    after(node: string, maintained: HostStep): void {
        this.gateAfter(node, maintained, this.upgradeIn(maintained.stdout));
    }

    /** Runs `before` once for each generation of `maintenance`. Returns its resource, if there is one. */
    beforeMaintenance(
        generation: pulumi.Output<number>,
        dependsOn: pulumi.Input<pulumi.Resource>[],
    ): pulumi.Resource[] {
        const gate = this.gate("before", this.plan.upgrade.before, this.round(generation), { dependsOn });
        return gate ? [gate] : [];
    }

    /** Runs `after` once for each generation in which a node is patched. */
    afterMaintenance(node: string, generation: pulumi.Output<number>, resumed: HostStep): void {
        this.gateAfter(node, resumed, this.round(generation));
    }

    /** Keeps those of a paused worker. As new resources, they would run again for its last upgrade. @param saved their names in the state, without the cluster's */
    keep(node: string, saved: { has(name: string): boolean }): void {
        const ignoreChanges = ["create", "update", "environment", "stdin"];
        for (const name of [`upgrade-after-${node}`, `maintenance-after-${node}`].filter((one) => saved.has(one))) {
            new local.Command(`${this.cluster}-${name}`, {}, { ...this.opts, ignoreChanges });
        }
    }

    /** Adds the gates behind these steps, for a step that must wait for both. */
    behind<Step extends pulumi.Input<pulumi.Resource>>(steps: Step[]): (Step | pulumi.Resource)[] {
        return [...new Set([...steps, ...this.following(steps)])];
    }

    /** Only those gates. */
    following(steps: unknown[]): pulumi.Resource[] {
        return steps.flatMap((step) => this.passed.get(step) ?? []);
    }

    /** @param reports output of steps; a node that is upgraded reports "from=VERSION" */
    private upgradeIn(reports: pulumi.Output<string>): Occasion {
        const upgrade = reports.apply((text) => {
            const from = /^from=(\S+)$/m.exec(text ?? "")?.[1];
            return from ? `${from} ${this.plan.kubernetesVersion}` : "";
        });
        return { name: "upgrade", variables: { UPGRADE: upgrade } };
    }

    /** @param generation 0 if there was no round yet */
    private round(generation: pulumi.Output<number>): Occasion {
        const { kubernetesVersion } = this.plan;
        const upgrade = generation.apply((known) => (known ? `${kubernetesVersion} ${kubernetesVersion}` : ""));
        return {
            name: "maintenance",
            variables: { UPGRADE: upgrade, MAINTENANCE_GENERATION: generation.apply(String) },
        };
    }

    private gateAfter(node: string, step: HostStep, occasion: Occasion): void {
        const gate = this.gate(`after-${node}`, this.plan.upgrade.after, occasion, { dependsOn: step });
        if (gate) {
            this.passed.set(step, gate);
        }
    }

    private gate(
        name: string,
        command: string | undefined,
        occasion: Occasion,
        opts: pulumi.CustomResourceOptions,
    ): local.Command | undefined {
        return command === undefined
            ? undefined
            : new local.Command(
                  `${this.cluster}-${occasion.name}-${name}`,
                  {
                      create: script,
                      update: script,
                      environment: {
                          ...withSecretsMarked({ GATE: command }),
                          NODE: name.replace(/^(after-|before$)/, ""),
                          ...occasion.variables,
                      },
                      stdin: this.kubeconfig,
                  },
                  { ...this.opts, ...opts },
              );
    }
}
