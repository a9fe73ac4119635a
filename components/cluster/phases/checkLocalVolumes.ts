import * as pulumi from "@pulumi/pulumi";
import type { AnyMaster } from "../../ssh/anyMaster";
import { seeMachines } from "../plan/machines";
import { leavingNodes } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";

/** A bound PersistentVolume that no other nodes can use. */
export interface LocalVolume {
    nodes: string[];
    /** NAMESPACE/NAME */
    claim?: string;
    /** Names the volume and its claim. */
    description: string;
}

interface Requirement {
    operator: string;
    values?: string[];
}

interface Term {
    matchExpressions?: Requirement[];
    matchFields?: Requirement[];
}

interface PersistentVolume {
    metadata: { name: string };
    spec: {
        claimRef?: { namespace: string; name: string };
        nodeAffinity?: { required?: { nodeSelectorTerms: Term[] } };
    };
    status?: { phase?: string };
}

const listed = new WeakMap<Run, Promise<LocalVolume[]>>();

/** The local volumes that go with the nodes that leave. They are listed once, so that the drain has those that were checked. */
export async function leavingVolumes(run: Run): Promise<LocalVolume[]> {
    const leaving = leavingNodes(run.plan, run.previous).map(({ name }) => name);
    if (leaving.length > 0 && !listed.has(run)) {
        listed.set(run, findVolumes(leaving, run.anyMaster));
    }
    return listed.get(run) ?? [];
}

/** @throws RunError if local volumes would go with the nodes that leave, without the user's consent */
export async function checkLocalVolumes(run: Run): Promise<void> {
    const volumes = await leavingVolumes(run);
    const refusal = volumeRefusal(volumes, run.plan.allowLossOf);
    if (refusal) {
        throw new pulumi.RunError(refusal);
    }
    for (const volume of volumes) {
        pulumi.log.warn(`${lossOf(volume)} The files stay on the host until its machine is deleted`, run.cluster);
    }
}

/** Says why the nodes with these volumes must stay, unless the user has named them all. */
export function volumeRefusal(volumes: LocalVolume[], allowLossOf: string[] = []): string | undefined {
    const kept = volumes.filter(({ nodes }) => nodes.some((name) => !allowLossOf.includes(name)));
    const names = new Set([...allowLossOf, ...kept.flatMap(({ nodes }) => nodes)]);
    const advice = `No node was drained. Move the data and delete the claims, or set allowLossOf: [${[...names].join(", ")}]. Then run 'pulumi up' again. ${seeMachines}`;
    return kept.length > 0 ? [...kept.map(lossOf), advice].join("\n") : undefined;
}

function lossOf({ nodes, description }: LocalVolume): string {
    return `With ${someNames(nodes)}, the cluster loses ${description}.`;
}

function findVolumes(nodes: string[], master: AnyMaster): Promise<LocalVolume[]> {
    const find = async (): Promise<LocalVolume[]> =>
        volumesOn(nodes, await master.kubectl("get persistentvolumes --output json"));
    return find()
        .catch(find) // an API server may have just restarted
        .catch(({ message }: Error) => [
            {
                nodes,
                description: `any local volumes there, which cannot be listed (${message}); repair that first, if you can`,
            },
        ]);
}

/**
 * Finds the volumes that are tied to these nodes. Each storage driver has its own label for a node's name, so any counts.
 * @param list all PersistentVolumes, as the JSON of kubectl
 */
export function volumesOn(nodes: string[], list: string): LocalVolume[] {
    const nodesOf = ({ matchExpressions = [], matchFields = [] }: Term): string[] =>
        [...matchExpressions, ...matchFields].find(
            ({ operator, values }) => operator === "In" && values?.every((value) => nodes.includes(value)),
        )?.values ?? [];
    const { items } = JSON.parse(list) as { items: PersistentVolume[] };
    return items.flatMap(({ metadata, spec: { claimRef, nodeAffinity }, status }) => {
        // A node needs to match only one term.
        const terms = nodeAffinity?.required?.nodeSelectorTerms.map(nodesOf) ?? [];
        const isTied = status?.phase === "Bound" && terms.length > 0 && terms.every(({ length }) => length > 0);
        const claim = `${claimRef?.namespace}/${claimRef?.name}`;
        const description = `the local volume ${metadata.name} of the claim ${claim}`;
        return isTied ? [{ nodes: [...new Set(terms.flat())], claim, description }] : [];
    });
}
