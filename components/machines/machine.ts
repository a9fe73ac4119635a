import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import type { ProgramWork } from "../pulumi/programWork";
import { resolved } from "../pulumi/resolved";
import { resourceName } from "../pulumi/resourceNames";
import type { Connection } from "../ssh/connection";
import { waitForSshd } from "../ssh/firstContact";
import type { Host } from "../ssh/host";
import { unknownText } from "../ssh/projectFiles";
import type { SshAccess } from "../ssh/sshAccess";
import { guardMachine } from "./machineGuard";
import { isBooting, type MachineFacts, nextRecord } from "./machineRecord";

/** The machine of a host that has an `instance`, comes from other resources, or is trusted on first use. */
export class Machine {
    /** Number of times that the host was set up again, including this run. */
    readonly rebuilds: pulumi.Output<number>;
    readonly isBooting: Promise<boolean>;

    /** @param guarded the resources that stand for the machine; only for a master or etcd host that comes from resources */
    constructor(
        private readonly cluster: string,
        private readonly name: string,
        private readonly facts: Promise<MachineFacts>,
        private readonly access: SshAccess,
        private readonly work: ProgramWork,
        private readonly hasAddress: boolean,
        private readonly guarded?: pulumi.Resource[],
    ) {
        this.rebuilds = pulumi.output(facts.then((known) => nextRecord(known).rebuilds));
        this.isBooting = work.start(facts.then(isBooting));
    }

    /** Saves the record, and waits for a machine that boots. Returns `rebuilds`, for the steps that come afterwards. */
    record(parent: pulumi.Resource): pulumi.Output<number> {
        const saved = new pulumi.Stash(
            resourceName(this.cluster, this.name, "machine"),
            { input: this.input() },
            { parent },
        );
        return pulumi.all([this.rebuilds, saved.urn, this.booted(parent)]).apply(([rebuilds]) => rebuilds);
    }

    /** Guards the machine from now on, and asks the host whether it still has its node, whenever the machine has changed. */
    check(host: Host, joined: pulumi.Resource, parent: pulumi.Resource): void {
        const command = this.facts.then((facts) => checkCommand(facts));
        host.ask("check-machine", command, { parent, dependsOn: joined });
        if (this.guarded) {
            const { cluster, name, guarded, facts } = this;
            guardMachine({ cluster, host: name, resources: guarded, facts, joined }, parent);
        }
    }

    private async input(): Promise<unknown> {
        const [facts, hostKeys] = await Promise.all([this.facts, this.access.firstUse.keysOf(this.name)]);
        const record = { ...nextRecord(facts), ...(hostKeys && { hostKeys }) };
        // A saved plan must allow what the run finds.
        if (pulumi.runtime.isDryRun() && !isDeepStrictEqual(record, facts.former)) {
            return unknownText;
        }
        // The outputs can have a password, which could be guessed with the digest.
        return { ...record, ...(record.resources && { resources: pulumi.secret(record.resources) }) };
    }

    /** Waits for the sshd of a new or changed machine. @param parent shows the progress */
    async booted(parent: pulumi.Resource): Promise<void> {
        if ((await this.isBooting) && this.work.mayConnect && this.hasAddress) {
            const to = (await resolved(this.access.connection(this.name))) as Connection;
            if (!(await waitForSshd(to, parent)) && (await this.facts).ownSources?.length) {
                const advice = "If its machine is gone, as after an interrupted deletion, run 'pulumi up --refresh'";
                await pulumi.log.warn(`${this.name} does not answer. ${advice}`, parent);
            }
        }
    }
}

/** Needs neither root nor the scripts. Its argument makes it run again. */
function checkCommand(facts: MachineFacts): string {
    const { name, role } = facts;
    const rejoin = `set lost: true on ${name}, run pulumi up, remove lost: true, and run it again.`;
    const advice =
        role === "worker"
            ? `To let it join again, ${rejoin}`
            : `If the cluster still answers, ${rejoin} Otherwise, follow docs/emergencies.md#a-lost-quorum.`;
    const message = `${name} has lost its ${role === "etcd" ? "etcd member" : "node"}: its machine has a new disk. ${advice}`;
    return `sh -c 'cat >/dev/null; [ -e /var/lib/kubeadm-ha/joined ] || { echo "${message}" >&2; exit 1; }' ${nextRecord(facts).changes}`;
}
