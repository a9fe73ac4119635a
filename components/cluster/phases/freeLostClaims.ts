import * as pulumi from "@pulumi/pulumi";
import { activeWorkers } from "../../../config/pools";
import { leavingNodes } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import { failedTo } from "../work/failedTo";
import { freeClaims, type LocalVolume, listVolumes, missingOn, volumeInWords, volumesOn } from "../work/localVolumes";
import { forgetLostNodes } from "./forgetLostNodes";
import { guardMissingData } from "./guardMissingData";
import { joinWorkers } from "./joinWorkers";
import { recordChanges } from "./recordChanges";

/**
 * Names the claims whose data was on a lost node, or on a node's former disk. Deletes those of the nodes in `allowLossOf`. It waits
 * for the joins, so that the new claims find the new nodes, but not for the add-ons, which may need those claims.
 * @returns the volumes that stay
 */
export function freeLostClaims(run: Run): Promise<LocalVolume[]> {
    const { plan, work } = run;
    const { lacking } = run.of(guardMissingData);
    const after = [...run.of(forgetLostNodes).forgotten, ...run.of(joinWorkers).all];
    const { recorded } = run.of(recordChanges);
    return run.afterChecks(async () => {
        if (!(await recorded).record.isRecorded || !(await work.mayFollow(after))) {
            return [];
        }
        const names = new Set([...plan.lost.map(({ name }) => name), ...(plan.allowLossOf ?? []), ...lacking]);
        return names.size > 0 ? nameOrFree(run, [...names]).catch(failedTo("look after the claims of lost nodes")) : [];
    });
}

async function nameOrFree(run: Run, names: string[]): Promise<LocalVolume[]> {
    const { allowLossOf = [] } = run.plan;
    const lost = await withoutData(run, names);
    const kept = lost.filter(({ nodes }) => nodes.some((name) => !allowLossOf.includes(name)));
    await freeClaims(
        run,
        lost.filter((volume) => !kept.includes(volume)),
    );
    if (kept.length > 0) {
        const lines = kept.map((one) => `The data of ${volumeInWords(one)} is lost with ${someNames(one.nodes)}.`);
        const all = new Set([...allowLossOf, ...kept.flatMap(({ nodes }) => nodes)]);
        const advice = `Nothing is deleted, so their pods cannot start. To delete these claims, so that they can be made again, set allowLossOf: [${[...all].join(", ")}], and run 'pulumi up'`;
        await pulumi.log.warn([...lines, advice].join("\n"), run.cluster);
    }
    return kept;
}

/** The volumes that are tied to these nodes, and whose data is on no node of the cluster. */
async function withoutData(run: Run, names: string[]): Promise<LocalVolume[]> {
    const { plan, previous, anyMaster } = run;
    const volumes = volumesOn(names, await listVolumes(anyMaster));
    if (volumes.length === 0) {
        return [];
    }
    const present = [
        ...(await anyMaster.list("nodes", { name: ".metadata.name" })),
        ...plan.masters,
        ...plan.workers,
        ...leavingNodes(plan, previous),
    ];
    const asked = [...plan.masters, ...activeWorkers(plan)].filter(({ name }) => names.includes(name));
    const missing = new Map(
        await Promise.all(asked.map(async ({ name }) => [name, await missingOn(run, name, volumes)] as const)),
    );
    const lacks = (node: string, volume: LocalVolume): boolean =>
        missing.get(node)?.includes(volume) ?? !present.some(({ name }) => name === node);
    return volumes.filter((volume) => volume.nodes.every((node) => lacks(node, volume)));
}
