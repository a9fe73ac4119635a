import * as pulumi from "@pulumi/pulumi";
import { listedNames } from "../../../config/clusterPlan";
import { stepInput } from "../../hostFiles/delivery";
import { drainSettings } from "../../hostFiles/drainSettings";
import { revealed } from "../../pulumi/markedSecrets";
import { resolved } from "../../pulumi/resolved";
import { showStatus } from "../../pulumi/status";
import { type Role, steps } from "../../pulumi/steps";
import { type Failure, mayBeLost } from "../../ssh/failure";
import { allScripts, hostScripts, unpackAndRun } from "../../ssh/hostScripts";
import { hostsAtOnce, Limiter } from "../../ssh/loginLimits";
import { runOnHosts } from "../../ssh/runOnHosts";
import { type HostRecord, recordName } from "../../state/hostRecord";
import type { Run } from "../run";
import { createKeys } from "./createKeys";

/** The script that takes a host out of a cluster that stays, and the one that wipes it. */
const scriptsOfRole: Record<Role, { leave?: string; wipe: string }> = {
    master: { leave: "leave", wipe: "reset" },
    worker: { leave: "leave", wipe: "reset" },
    etcd: { leave: "leave-etcd", wipe: "reset" },
    "load-balancer": { wipe: "remove-load-balancer" },
};

/** Why the engine deletes a record. */
type Intent = "destroy" | "replacement" | "removal";

/**
 * Returns the hook that runs before the engine deletes a record. It is the only code of a run that takes a host out of the cluster
 * or wipes it. If the program does not register it, the engine deletes no record.
 */
export function leave(run: Run): pulumi.ResourceHookFunction {
    const departures = new Departures(run);
    return async ({ id, urn, oldInputs }) => {
        const record = revealed(await resolved(oldInputs?.input)) as HostRecord | undefined;
        if (!run.work.mayConnect) {
            return record && departures.inPreview(record, id);
        }
        return record ? departures.beforeDelete(record, id, urn) : departures.beforeGuardGoes();
    };
}

class Departures {
    private isDestroyed = false;
    private hasWarned = false;
    /** By the record's name. After a failed replacement, the state has a record twice. */
    private readonly begun = new Map<string, Promise<void>>();
    private lastTurn = Promise.resolve();
    private readonly atOnce = new Limiter(hostsAtOnce);
    private readonly listed: Set<string>;

    constructor(private readonly run: Run) {
        this.listed = listedNames(run.plan);
    }

    /** The deletion guard goes before all records, and only with the whole cluster (guardDeletion.ts). */
    beforeGuardGoes(): void {
        this.isDestroyed = true;
    }

    /** A program cannot tell a destroy from an update, until the engine deletes a record that the program has registered. */
    async inPreview(record: HostRecord, id: string): Promise<void> {
        const { records, plan } = this.run;
        if ((await records.idOf(recordName(record))) === id && !plan.protect) {
            await this.warnOfDestroy();
        }
    }

    /** The summary is printed by now. */
    private async warnOfDestroy(): Promise<void> {
        if (!this.hasWarned) {
            this.hasWarned = true;
            const warning = "This is a destroy, which wipes the hosts. Ignore the summary, which describes an update.";
            await pulumi.log.warn(warning, this.run.cluster);
        }
    }

    async beforeDelete(record: HostRecord, id: string, urn: string): Promise<void> {
        await this.run.checked;
        if (this.isLost(record)) {
            return;
        }
        const intent = await this.intentOf(record, id);
        if (intent === "destroy") {
            void this.warnOfDestroy();
        }
        const scripts = intent === "replacement" ? [] : this.scriptsFor(record, intent);
        if (scripts.length === 0) {
            return;
        }
        const name = recordName(record);
        const ifLost =
            intent === "destroy"
                ? `run "pulumi state delete '${urn}'", and then the destroy again`
                : "give its entry 'lost: true', and run the same command again. Delete the entry afterwards";
        const run = (): Promise<void> => this.runScripts(record, scripts, ifLost);
        const isIndependent = intent === "destroy" || record.role === "worker";
        const done = this.begun.get(name) ?? (isIndependent ? this.atOnce.run(run) : this.inTurn(record, run));
        this.begun.set(name, done);
        await done;
    }

    /** The engine deletes records in parallel. A quorum, and the virtual IP address, allow one change at a time, and none after a failure. */
    private inTurn({ host }: HostRecord, run: () => Promise<void>): Promise<void> {
        this.lastTurn = this.lastTurn.then(run, () => {
            throw new Error(`${host} is not changed, because the removal of another host has failed.`);
        });
        return this.lastTurn;
    }

    /** @throws Error unless this run proves what the user wants */
    private async intentOf(record: HostRecord, id: string): Promise<Intent> {
        const { records, plan, firstMaster, mayRemove } = this.run;
        const name = recordName(record);
        const present = await records.idOf(name);
        if (present !== "" && present !== id) {
            return "replacement";
        }
        if (record.cluster !== undefined && record.cluster !== (await resolved(firstMaster.id.result))) {
            throw new Error(
                `${record.host} is not changed, because its record is of another cluster. If you have renamed or moved the component, undo that, or add an alias.`,
            );
        }
        // Only a destroy deletes what the program has registered. A cluster that was never completed has no guard.
        const isGuarded = this.run.previous.outputs.has("deletion-guard");
        if (this.isDestroyed || (present !== "" && (!isGuarded || record.step))) {
            if (plan.protect) {
                throw new Error(
                    `${record.host} is not changed, because the cluster is protected. To delete it, set 'protect: false'.`,
                );
            }
            return "destroy";
        }
        // The guard does not depend on a host that a failed run has added.
        if (present !== "") {
            throw new Error(
                `${record.host} is not changed, because only a part of the cluster is destroyed. To remove a host, delete its entry, and run 'pulumi up'.`,
            );
        }
        if (records.has(name) || !mayRemove) {
            throw new Error(
                `${record.host} is not changed, because steps of this run have failed or were left out. Run 'pulumi up' again, without --target or --exclude.`,
            );
        }
        return "removal";
    }

    private isLost({ host, lost }: HostRecord): boolean {
        const { plan, previous } = this.run;
        const former = previous.records.get(recordName({ host }));
        const isHostLost = this.listed.has(host)
            ? [...plan.lost, ...plan.lostLoadBalancers].some(({ name }) => name === host)
            : former?.lost === true;
        return lost === true || isHostLost;
    }

    private scriptsFor({ host, role, step, args = [] }: HostRecord, intent: Intent): string[] {
        if (step) {
            // The wipe of a host undoes its steps, but hands no address over.
            const isDue = intent === "removal" && (step === "virtual-ip" || this.listed.has(host));
            return isDue ? [[steps[step].undo, ...args].join(" ")] : [];
        }
        // Without the others, a member would wait for a quorum in vain.
        const { leave, wipe } = scriptsOfRole[role];
        return leave && intent === "removal" ? [leave, wipe] : [wipe];
    }

    /** The host may have any release's scripts, or none. So they come along. */
    private async runScripts({ host, login }: HostRecord, scripts: string[], ifLost: string): Promise<void> {
        const { plan, cluster: component, firstMaster } = this.run;
        // For hosts/lib/core/consent.sh. An adoption may have failed before it has read the CA.
        const content = (await resolved(this.run.of(createKeys).pki.clusterFile.content)) ?? "";
        const cas = { path: "/run/kubeadm-ha/cas-of-run.crt", mode: "0644", content };
        const input = stepInput(await resolved(firstMaster.id.result), [cas, drainSettings(plan.drain)]);
        const stdin = `${await hostScripts(allScripts())}\n${input}`;
        const say = (line: string): void =>
            void pulumi.log.info(line, component, 0, / is running \(\d+ s\)/.test(line));
        for (const script of scripts) {
            showStatus(`${host} runs the step ${script.split(" ")[0]}`, component);
            const command = unpackAndRun(`${script} --confirmed=${host}`);
            const [outcome] = await runOnHosts([{ ...login, command, stdin }], { say });
            if ("failed" in outcome) {
                throw new Error(`${host}: ${outcome.failed}${adviceOn(outcome, ifLost)}`);
            }
            if (script === "leave" && outcome.stdout.trim() === "ignored" && (await this.hasNode(host))) {
                throw new Error(
                    `${host} is still a Node, but the host at its address is another one, or was reinstalled. To remove the Node, ${ifLost}.`,
                );
            }
        }
    }

    private async hasNode(name: string): Promise<boolean> {
        return (await this.run.anyMaster.kubectl(`get node ${name} --ignore-not-found --output=name`)).trim() !== "";
    }
}

function adviceOn({ failedAt }: Failure, ifLost: string): string {
    if (failedAt === "command") {
        return "";
    }
    return mayBeLost(failedAt)
        ? `\nIf the host will not come back, ${ifLost}.`
        : "\nA deletion logs in as the last 'pulumi up' did. If the key, the user, the bastion or the password for sudo has changed since, run 'pulumi up' with the new one and with this host in the configuration. Then try again.";
}
