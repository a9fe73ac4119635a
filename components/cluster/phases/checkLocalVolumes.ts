import * as pulumi from "@pulumi/pulumi";
import { seeMachines } from "../plan/machines";
import { leavingNodes } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import { type LocalVolume, listVolumes, volumeInWords, volumesOn } from "../work/localVolumes";

/** What the cluster loses with nodes that leave. */
export interface Loss {
    nodes: string[];
    description: string;
    /** Undefined if the volumes cannot be listed. */
    volume?: LocalVolume;
}

const listed = new WeakMap<Run, Promise<Loss[]>>();

/** The local volumes of the nodes that leave, if the user has given them up. They are listed once, so these are the checked ones. */
export async function givenUpVolumes(run: Run): Promise<LocalVolume[]> {
    const losses = await lossesOf(run);
    return losses.flatMap(({ nodes, volume }) =>
        volume && nodes.every((name) => run.plan.allowLossOf?.includes(name)) ? volume : [],
    );
}

/** @throws RunError if local volumes would go with the nodes that leave, without the user's consent */
export async function checkLocalVolumes(run: Run): Promise<void> {
    const losses = await lossesOf(run);
    const refusal = volumeRefusal(losses, run.plan.allowLossOf);
    if (refusal) {
        throw new pulumi.RunError(refusal);
    }
    for (const loss of losses) {
        pulumi.log.warn(`${inWords(loss)} The files stay on the host until its machine is deleted`, run.cluster);
    }
}

/** Says why the nodes with these volumes must stay, unless the user has named them all. */
export function volumeRefusal(losses: Loss[], allowLossOf: string[] = []): string | undefined {
    const kept = losses.filter(({ nodes }) => nodes.some((name) => !allowLossOf.includes(name)));
    const names = new Set([...allowLossOf, ...kept.flatMap(({ nodes }) => nodes)]);
    const advice = `No node was drained. Move the data and delete the claims, or set allowLossOf: [${[...names].join(", ")}], which deletes them. Then run 'pulumi up' again. ${seeMachines}`;
    return kept.length > 0 ? [...kept.map(inWords), advice].join("\n") : undefined;
}

function inWords({ nodes, description }: Loss): string {
    return `With ${someNames(nodes)}, the cluster loses ${description}.`;
}

async function lossesOf(run: Run): Promise<Loss[]> {
    const nodes = leavingNodes(run.plan, run.previous).map(({ name }) => name);
    if (nodes.length > 0 && !listed.has(run)) {
        const found = listVolumes(run.anyMaster)
            .then((list) => lossesIn(nodes, list))
            .catch(({ message }: Error) => [
                {
                    nodes,
                    description: `any local volumes there, which cannot be listed (${message}); repair that first, if you can`,
                },
            ]);
        listed.set(run, found);
    }
    return listed.get(run) ?? [];
}

/** @param list that of `listVolumes` */
function lossesIn(nodes: string[], list: string): Loss[] {
    return volumesOn(nodes, list).map((volume) => ({
        nodes: volume.nodes,
        description: volumeInWords(volume),
        volume,
    }));
}
