import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { forwardedNodes } from "../../config/forwarding";
import { runStep } from "../ssh/hostScripts";
import { type HostCommand, runOnHosts } from "../ssh/runOnHosts";
import type { SshAccess } from "../ssh/sshAccess";

/**
 * Tells the load balancers which nodes a rollout has taken out, so that the ports of `forward` use the others. They cannot see
 * a cordon themselves, because they keep no credentials.
 */
export class Standby {
    private readonly backEnds: Set<string>;
    private readonly nodes = new Set<string>();
    private readonly warned = new Set<string>();
    private lastChange: Promise<void> = Promise.resolve();

    /** @param cluster gets the warnings */
    constructor(
        private readonly plan: ClusterPlan,
        private readonly access: Pick<SshAccess, "login">,
        private readonly commandOf: (script: string) => Promise<HostCommand>,
        private readonly cluster?: pulumi.Resource,
    ) {
        this.backEnds = forwardedNodes(plan);
    }

    has(node: string): boolean {
        return this.nodes.has(node);
    }

    async add(node: string): Promise<void> {
        if (this.backEnds.has(node)) {
            this.nodes.add(node);
            await this.publish();
        }
    }

    async remove(node: string): Promise<void> {
        if (this.nodes.delete(node)) {
            await this.publish();
        }
    }

    /** Replaces the whole list, and so also that of an unfinished run. */
    publish(): Promise<void> {
        this.lastChange = this.lastChange.then(() => (this.plan.forward?.length ? this.send() : undefined));
        return this.lastChange;
    }

    /** A load balancer that is off must not stop an upgrade. It starts with an empty list. */
    private async send(): Promise<void> {
        const names = this.plan.loadBalancers.map(({ name }) => name);
        const command = await this.commandOf(["standby", ...this.nodes].join(" "));
        const commands = names.map((name) => ({ ...this.access.login(name), ...command }));
        const outcomes = await runOnHosts(commands, { say: (words) => void pulumi.log.debug(words) });
        for (const [index, outcome] of outcomes.entries()) {
            if ("failed" in outcome && !this.warned.has(names[index])) {
                this.warned.add(names[index]);
                pulumi.log.warn(
                    `${names[index]} was not told which nodes are being drained, so connections through it may fail (${outcome.failed}). ` +
                        `After this run, reboot it, or run '${runStep("standby")} </dev/null' on it`,
                    this.cluster,
                );
            }
        }
    }
}
