import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { assertConsistsOf, assertWiped } from "./checks";
import type { Cluster, State } from "./cluster";
import { type Step, stepsOf } from "./steps";

/** What the user does with one host. */
export interface Change {
    host: string;
    /** "reset" sets `reset: true` on a running host. A host that is not in the cluster is added instead. */
    kind: "remove" | "lose" | "reset";
    /** `lot` chooses the step and the command before which it is killed. */
    interruption?: { lot: number; next: "repeat" | "revert" };
}

type Configure = (changes: { hosts: Record<string, object> }) => ClusterConfig;

/** Applies changes to a cluster, and compares it after each with the hosts that it should have. */
export class History {
    private readonly present: Set<string>;
    /** Hosts that are off, and have their old disks. */
    private readonly lost = new Set<string>();

    /** @param hosts those that the cluster has now */
    constructor(
        private readonly cluster: Cluster,
        private readonly configure: Configure,
        private readonly hosts: string[],
    ) {
        this.present = new Set(hosts);
    }

    async apply(change: Change): Promise<void> {
        const { cluster, members } = this;
        const { host, kind } = change;
        const before = cluster.save();
        // The configuration must keep one member, and etcd survives a loss only with three.
        const spare = members.includes(host) ? members.length - 1 : Infinity;
        if (!this.present.has(host)) {
            await this.add(change);
        } else if (kind === "reset" || spare === 0) {
            await cluster.run(...this.steps(host, ["prepare"], { [host]: { reset: true } }));
        } else if (kind === "lose" && spare >= 2) {
            await this.lose(change);
        } else {
            await this.remove(change);
        }
        assertConsistsOf(cluster, this.members, [...this.present].filter((one) => !isEtcdHost(one)).sort());
        assert.ok(!cluster.hadOutage, "etcd has lost its quorum");
        const elsewhere = cluster.changes(before).filter((path) => ![host, "cluster"].includes(path.split("/")[0]));
        assert.deepEqual(elsewhere, [], `A change of ${host} has changed other hosts`);
    }

    private get members(): string[] {
        return [...this.present].filter((host) => !host.startsWith("w")).sort();
    }

    private async add(change: Change): Promise<void> {
        const { host } = change;
        const returns = this.lost.delete(host);
        if (returns) {
            this.cluster.shell(host, "systemctl start kubelet");
        }
        const reverted = await this.perform(this.joinSteps(host, returns), change);
        if (!reverted) {
            this.present.add(host);
            return;
        }
        await this.cluster.run(...this.leaveSteps(host));
        assertWiped(this.cluster, host);
    }

    private async remove(change: Change): Promise<void> {
        const { host } = change;
        const reverted = await this.perform(this.leaveSteps(host), change);
        if (reverted?.name === "reset") {
            await this.cluster.run(reverted, ...this.joinSteps(host, false)); // a reset has no way back
        } else if (reverted) {
            await this.putBack(host);
        } else {
            this.present.delete(host);
            assertWiped(this.cluster, host);
        }
    }

    private async lose(change: Change): Promise<void> {
        const { host } = change;
        const [survivor] = this.members.filter((one) => one !== host);
        // The configuration also lists hosts that have left, so the components may choose one of those for the step.
        const [chosen] = this.hosts.filter((one) => one !== host);
        const [forget] = this.steps(chosen, [stepName(host, "forget")], { [host]: { lost: true } });
        this.cluster.switchOff(host);
        if (await this.perform([{ ...forget, host: survivor }], change)) {
            this.cluster.shell(host, "systemctl start kubelet");
            await this.putBack(host);
        } else {
            this.present.delete(host);
            this.lost.add(host);
        }
    }

    /** Sets `reset: true` only if a step asks for it, which it must not do while the host has an etcd member. */
    private async putBack(host: string): Promise<void> {
        for (const step of this.joinSteps(host, false)) {
            const { status, stderr } = await this.cluster.attempt(step);
            if (status !== 0) {
                assert.match(stderr, /what to do: set 'reset: true'/);
                assert.ok(!this.cluster.members.includes(host), stderr);
                await this.cluster.run(...this.joinSteps(host, true));
                return;
            }
        }
    }

    /** Returns the interrupted step if the user reverts the change. */
    private async perform(steps: Step[], { interruption }: Change): Promise<Step | undefined> {
        for (const [index, step] of steps.entries()) {
            if (interruption && interruption.lot % steps.length === index) {
                await this.interrupt(step, interruption.lot);
                if (interruption.next === "revert") {
                    return step;
                }
                // One hook runs both, so the next run begins with the departure again.
                if (step.name === "reset") {
                    await this.cluster.run(...steps.slice(0, index));
                }
            }
            this.assertNoSecret(step, await this.cluster.run(step));
        }
        const result = this.cluster.save();
        await this.cluster.run(...steps.slice(-1));
        assert.deepEqual(this.cluster.changes(result), [], "A second run has changed something");
        return undefined;
    }

    /** Kills the step before the command with the least hash: the number of commands is not known in advance. */
    private async interrupt(step: Step, lot: number): Promise<void> {
        let drawn: { hash: string; state: State } | undefined;
        const { status, stderr } = await this.cluster.attempt(step, (point) => {
            const hash = createHash("sha256").update(`${lot} ${point}`).digest("hex");
            if (!drawn || hash < drawn.hash) {
                drawn = { hash, state: this.cluster.save([step.host]) };
            }
        });
        assert.equal(status, 0, stderr);
        assert.ok(drawn);
        this.cluster.restore(drawn.state);
        this.cluster.settle(step.host);
    }

    private assertNoSecret({ host, name }: Step, output: string): void {
        const log = this.cluster.host(host).read(`var/log/kubeadm-ha/${name}.log`);
        assert.doesNotMatch(output + log, /PRIVATE KEY|client-key-data"?:/);
        assert.equal(this.cluster.shell(host, "find /run/kubeadm-ha -type f"), "");
    }

    private joinSteps(host: string, reset: boolean): Step[] {
        const names = isEtcdHost(host) ? ["prepare", "maintain-etcd", "join-etcd"] : ["prepare", "join"];
        return this.steps(host, names, reset ? { [host]: { reset } } : {});
    }

    private leaveSteps(host: string): Step[] {
        return this.steps(host, [stepName(host, "leave"), "reset"], {});
    }

    private steps(host: string, names: string[], hosts: Record<string, object>): Step[] {
        return stepsOf(this.configure({ hosts }))(host, ...names);
    }
}

function isEtcdHost(host: string): boolean {
    return host.startsWith("e");
}

function stepName(host: string, name: string): string {
    return isEtcdHost(host) ? `${name}-etcd` : name;
}
