import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { forwardedNodes } from "../../config/forwarding";
import { runStep } from "../ssh/hostScripts";
import { type HostCommand, type RunOptions, runOnHosts } from "../ssh/runOnHosts";
import type { SshAccess } from "../ssh/sshAccess";

/**
 * Tells the load balancers which nodes a rollout has taken out, so that the ports of `forward` use the others. They cannot see
 * a cordon themselves, because they keep no credentials.
 */
export class Standby {
    private readonly backEnds: Set<string>;
    private readonly nodes = new Set<string>();
    private readonly warned = new Set<string>();
    /** The load balancers whose last command has failed. */
    private readonly silent = new Set<string>();
    private latest?: HostCommand;
    private retry?: Promise<void>;
    private lastChange: Promise<void> = Promise.resolve();

    /** @param cluster gets the warnings */
    constructor(
        private readonly plan: ClusterPlan,
        private readonly access: Pick<SshAccess, "login">,
        private readonly commandOf: (script: string) => Promise<HostCommand>,
        private readonly cluster?: pulumi.Resource,
        private readonly run: typeof runOnHosts = runOnHosts,
    ) {
        this.backEnds = forwardedNodes(plan);
    }

    has(node: string): boolean {
        return this.nodes.has(node);
    }

    async add(node: string): Promise<void> {
        if (this.backEnds.has(node)) {
            this.nodes.add(node);
            await this.inTurn(() => this.send());
        }
    }

    async remove(node: string): Promise<void> {
        if (this.nodes.delete(node)) {
            await this.inTurn(() => this.send());
        }
    }

    /** Replaces the whole list on all load balancers, and so also that of an unfinished run. */
    publish(): Promise<void> {
        return this.inTurn(async () => {
            await this.retry;
            await this.send();
            await this.retry;
        });
    }

    private inTurn(change: () => Promise<void>): Promise<void> {
        this.lastChange = this.lastChange.then(() => (this.plan.forward?.length ? change() : undefined));
        return this.lastChange;
    }

    /** A load balancer that is off must not stop or delay an upgrade, so it is tried in the background. It starts with an empty list. */
    private async send(): Promise<void> {
        const command = await this.commandOf(["standby", ...this.nodes].join(" "));
        this.latest = command;
        const answering = this.plan.loadBalancers.map(({ name }) => name).filter((name) => !this.silent.has(name));
        if (this.silent.size > 0) {
            this.retry ??= this.catchUp([...this.silent], command).finally(() => {
                this.retry = undefined;
            });
        }
        await this.sendTo(answering, command, { say: (words) => void pulumi.log.debug(words) });
    }

    /** The list may change during an attempt. */
    private async catchUp(names: string[], command: HostCommand): Promise<void> {
        const told = await this.sendTo(names, command, {});
        if (told.length > 0 && this.latest && this.latest !== command) {
            return this.catchUp(told, this.latest);
        }
        for (const name of told) {
            this.silent.delete(name);
        }
    }

    /** Returns those that were told. */
    private async sendTo(names: string[], command: HostCommand, options: RunOptions): Promise<string[]> {
        const commands = names.map((name) => ({ ...this.access.login(name), ...command }));
        const outcomes = await this.run(commands, options);
        for (const [index, outcome] of outcomes.entries()) {
            if ("failed" in outcome) {
                this.silent.add(names[index]);
                this.warnOnce(names[index], outcome.failed);
            }
        }
        return names.filter((_, index) => !("failed" in outcomes[index]));
    }

    private warnOnce(name: string, reason: string): void {
        if (!this.warned.has(name)) {
            this.warned.add(name);
            pulumi.log.warn(
                `${name} was not told which nodes are being drained, so connections through it may fail (${reason}). ` +
                    `After this run, reboot it, or run '${runStep("standby")} </dev/null' on it`,
                this.cluster,
            );
        }
    }
}
