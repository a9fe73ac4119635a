import * as pulumi from "@pulumi/pulumi";
import type { AnyMaster } from "../../ssh/anyMaster";
import { seeMachines } from "../checks/machines";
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
    const leaving = leavingNodes(run.plan, (await run.checked).previous).map(({ name }) => name);
    if (leaving.length > 0 && !listed.has(run)) {
        listed.set(run, findVolumes(leaving, run.anyMaster));
    }
    return listed.get(run) ?? [];
}

/**
 * Warns of the local volumes that go with the nodes that leave.
 * @throws RunError if their machines go too, without the user's consent
 */
export async function checkLocalVolumes(run: Run): Promise<void> {
    const { plan, cluster } = run;
    const { previous } = await run.checked;
    const volumes = await leavingVolumes(run);
    const lines = volumes.map(
        ({ nodes, description }) => `With ${someNames(nodes)}, the cluster loses ${description}.`,
    );
    const guarded = [...new Set(volumes.flatMap(({ nodes }) => nodes))].filter(
        (name) => previous.machines.get(name)?.instance && !plan.allowLossOf?.includes(name),
    );
    if (guarded.length > 0) {
        const advice = `No node was drained. Move the data and delete the claims, or set allowLossOf: [${guarded.join(", ")}]. Then run 'pulumi up' again. ${seeMachines}`;
        throw new pulumi.RunError([...lines, advice].join("\n"));
    }
    for (const line of lines) {
        pulumi.log.warn(`${line} The files stay on the host until its machine is deleted`, cluster);
    }
}

function findVolumes(nodes: string[], master: AnyMaster): Promise<LocalVolume[]> {
    return master
        .kubectl("get persistentvolumes --output json")
        .then((list) => volumesOn(nodes, list))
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
