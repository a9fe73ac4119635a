import { taintsOf } from "../../../config/pools";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { type Taint, taintId } from "../../../config/schema/pool";
import type { PreviousCluster, TaintRecord } from "../previousCluster";

type WithNodes = Pick<ClusterConfig, "masters" | "workers" | "pools">;

/** Compares the configured taints with those of the last run, not with the Nodes: one that somebody has removed there must not return. */
export function taintRecord(config: WithNodes, { taints: last, applied, joined }: PreviousCluster): TaintRecord {
    const former = last?.wanted ?? (applied ? taintsByNode(applied.config) : {});
    const kept = (config.workers ?? []).filter(({ name, paused }) => paused && former[name]);
    const wanted = { ...taintsByNode(config), ...Object.fromEntries(kept.map(({ name }) => [name, former[name]])) };
    const unapplied = last && last.change !== last.applied ? last.changed : {};
    const changed = Object.entries(wanted).flatMap(([node, now]): [string, string[]][] => {
        const before = former[node] ?? now;
        const differing = [...lacking(before, now), ...lacking(now, before)].map(taintId);
        const ids = [...new Set([...(unapplied[node] ?? []), ...differing])];
        return ids.length > 0 && joined.has(node) ? [[node, ids]] : [];
    });
    const { change = 0 } = last ?? {};
    // Without a change the record stays, so that the next run plans nothing.
    return changed.length > 0
        ? { wanted, changed: Object.fromEntries(changed), change: change + 1, applied: last?.applied ?? 0 }
        : { wanted, changed: last?.changed ?? {}, change, applied: change };
}

/** The taints that a node gets in this change. */
export function addedTaints({ wanted, changed }: TaintRecord, node: string): Taint[] {
    return wanted[node].filter((taint) => changed[node].includes(taintId(taint)));
}

/** Returns a Node's taints after the change. */
export function changedTaints(record: TaintRecord, node: string, present: Taint[]): Taint[] {
    return [...present.filter((taint) => !record.changed[node].includes(taintId(taint))), ...addedTaints(record, node)];
}

function taintsByNode({ masters, workers = [], pools }: WithNodes): Record<string, Taint[]> {
    return Object.fromEntries([
        ...masters.map((node) => [node.name, taintsOf({}, node, "master")]),
        ...workers.map((node) => [node.name, taintsOf({ pools }, node, "worker")]),
    ]);
}

function lacking(taints: Taint[], others: Taint[]): Taint[] {
    return taints.filter(
        (one) => !others.some((other) => taintId(other) === taintId(one) && (other.value ?? "") === (one.value ?? "")),
    );
}
