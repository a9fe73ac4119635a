import * as pulumi from "@pulumi/pulumi";
import { nodesForPods } from "../../../config/pools";
import { allowsPods, taintId } from "../../../config/schema/pool";
import { masked } from "../../../config/validation/secrets";
import { masterRole } from "../../hostReport/nodeDifferences";
import { secretIfAny } from "../../pulumi/keepSecret";
import { waitFor } from "../../pulumi/waiting";
import type { AnyMaster } from "../../ssh/anyMaster";
import { addedTaints, changedTaints, taintRecord } from "../plan/taintChanges";
import type { TaintRecord } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import { allowExternalTraffic, excludeExternalTraffic } from "../work/externalTraffic";

/**
 * Applies changed taints through a master, because a node may not change its own. One record says what is due, and a second one that it
 * is done, so the next run completes an interrupted change, or takes it back. A cluster that has never had taints has neither.
 * @returns the records
 */
export function changeTaints(run: Run): Promise<pulumi.Resource[]> {
    const after = run.resourcesSoFar();
    return run.afterChecks(() => recordAndApply(run, after));
}

async function recordAndApply(run: Run, after: pulumi.Resource[]): Promise<pulumi.Resource[]> {
    const { inputs, plan, previous, work, anyMaster, cluster: parent } = run;
    const cluster = inputs.name;
    const record = taintRecord(plan, previous);
    const isDue = record.applied !== record.change;
    if (!isDue && !previous.taints && ![...plan.masters, ...plan.workers].some(({ taints }) => taints)) {
        return [];
    }
    if (isDue) {
        announce(record, run);
    }
    const save = ({ wanted, changed, change }: TaintRecord): pulumi.Stash => {
        const input = secretIfAny(pulumi.output({ wanted, changed, change }), /\.taints\b/);
        return new pulumi.Stash(`${cluster}-taints`, { input }, { parent });
    };
    const end = (saved: pulumi.Stash, input: number): pulumi.Resource[] => [
        saved,
        new pulumi.Stash(`${cluster}-taints-applied`, { input }, { parent, dependsOn: saved }),
    ];
    if (!isDue || !work.mayConnect) {
        return end(save(record), record.change);
    }
    // A change that has not begun is not recorded, so nothing happens if the user takes it back.
    const recorded = (await work.mayFollow(after)) ? record : previous.taints;
    const saved = recorded && save(recorded);
    if (saved && (await work.saved<TaintRecord>(saved))?.change === record.change) {
        await applyTaints(record, anyMaster, parent);
        await allowExternalTraffic(run, Object.keys(record.changed));
        return end(saved, record.change);
    }
    if (saved && previous.taints) {
        return end(saved, record.applied);
    }
    // Otherwise the cluster's outputs would have the new configuration, with which the next run would compare it.
    throw new pulumi.RunError(
        "The taints are not changed yet, because this run has left out steps. Run 'pulumi up' without --target.",
    );
}

function announce(record: TaintRecord, { plan, cluster }: Run): void {
    const nodes = Object.keys(record.changed);
    const changes = nodes.flatMap((node) => {
        const added = addedTaints(record, node).map(taintId);
        return record.changed[node].map((id) => `${id} is ${added.includes(id) ? "set" : "removed"}`);
    });
    pulumi.log.info(masked(`Taints change on ${someNames(nodes)}: ${[...new Set(changes)].join(", ")}`), cluster);
    const closed = nodes.filter((node) => !allowsPods(addedTaints(record, node)));
    if (closed.length > 0 && nodesForPods(plan).length === 0) {
        pulumi.log.warn(
            `With the new taints of ${someNames(closed)}, no node is left for pods without a toleration: new ones stay Pending. To keep a node for them, give it 'taints: []'`,
            cluster,
        );
    }
    const evicting = nodes.filter((node) => addedTaints(record, node).some(({ effect }) => effect === "NoExecute"));
    if (evicting.length > 0) {
        pulumi.log.warn(
            `A new taint with NoExecute deletes all pods on ${someNames(evicting)} that do not tolerate it, at once, and ignores disruption budgets. That can include the pod network's agent. To move pods in order, these nodes need 'drained: true' in an earlier run; remove it afterwards`,
            cluster,
        );
    }
}

async function applyTaints(record: TaintRecord, master: AnyMaster, cluster: pulumi.Resource): Promise<void> {
    const left = new Set(Object.keys(record.changed));
    const fields = { name: ".metadata.name", resourceVersion: ".metadata.resourceVersion", taints: ".spec.taints" };
    const dedicated = [...left].filter((node) => {
        const added = addedTaints(record, node).filter(({ key }) => key === masterRole);
        return !allowsPods(added);
    });
    const attempt = async (): Promise<string[]> => {
        await excludeExternalTraffic(master, dedicated); // kubeadm's label returns with its taint
        const nodes = (await master.list("nodes", fields)).filter(({ name }) => left.has(name));
        const failures = nodes.map(async ({ name, resourceVersion, taints }) => {
            // The list is replaced as a whole. With the version, that fails if somebody else has changed it meanwhile.
            const patch = {
                metadata: { resourceVersion },
                spec: { taints: changedTaints(record, name, JSON.parse(taints || "[]")) },
            };
            try {
                await master.patchNodes([name], patch);
                left.delete(name);
                return [];
            } catch (error) {
                return [`the taints of ${name} (${(error as Error).message})`];
            }
        });
        return (await Promise.all(failures)).flat();
    };
    const [missing] = await waitFor(attempt, 60 + left.size, cluster);
    if (missing) {
        throw new pulumi.RunError(
            masked(
                `Not all taints are changed: the run has waited in vain for ${missing}. Fix that, then run 'pulumi up' again.`,
            ),
        );
    }
}
