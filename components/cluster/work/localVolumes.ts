import * as pulumi from "@pulumi/pulumi";
import { listFile } from "../../hostFiles/delivery";
import { requireEngine } from "../../pulumi/programWork";
import { AnyMaster } from "../../ssh/anyMaster";
import type { Run } from "../run";
import { someNames } from "../someNames";

/** A bound PersistentVolume that no other nodes can use. */
export interface LocalVolume {
    name: string;
    nodes: string[];
    /** NAMESPACE/NAME */
    claim: string;
    /** RFC 3339 */
    created?: string;
    /** On the node, unless a CSI driver keeps it. */
    path?: string;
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
    metadata: { name: string; creationTimestamp?: string };
    spec: {
        claimRef?: { namespace: string; name: string };
        nodeAffinity?: { required?: { nodeSelectorTerms: Term[] } };
        local?: { path: string };
        hostPath?: { path: string };
    };
    status?: { phase?: string };
}

/** Returns all PersistentVolumes, as the JSON of kubectl. Tries twice, because an API server may have just restarted. */
export function listVolumes(master: AnyMaster): Promise<string> {
    const list = (): Promise<string> => master.kubectl("get persistentvolumes --output json");
    return list().catch(list);
}

/**
 * Finds the volumes that are tied to these nodes. Each storage driver has its own label for a node's name, so any counts.
 * @param list that of `listVolumes`
 */
export function volumesOn(nodes: string[], list: string): LocalVolume[] {
    const nodesOf = ({ matchExpressions = [], matchFields = [] }: Term): string[] =>
        [...matchExpressions, ...matchFields].find(
            ({ operator, values }) => operator === "In" && values?.every((value) => nodes.includes(value)),
        )?.values ?? [];
    const { items } = JSON.parse(list) as { items: PersistentVolume[] };
    return items.flatMap(({ metadata, spec: { claimRef, nodeAffinity, local, hostPath }, status }) => {
        // A node needs to match only one term.
        const terms = nodeAffinity?.required?.nodeSelectorTerms.map(nodesOf) ?? [];
        const isTied = status?.phase === "Bound" && terms.length > 0 && terms.every(({ length }) => length > 0);
        const { name, creationTimestamp: created } = metadata;
        const claim = `${claimRef?.namespace}/${claimRef?.name}`;
        return isTied
            ? { name, nodes: [...new Set(terms.flat())], claim, created, path: (local ?? hostPath)?.path }
            : [];
    });
}

export function volumeInWords({ name, claim }: LocalVolume): string {
    return `the local volume ${name} of the claim ${claim}`;
}

/** How a node that is about to join treats the volumes whose data it lacks. */
export interface BeforeJoin {
    /** Set if it counts as new although it has joined, because it has initialized a restored cluster. */
    isNew: boolean;
    /** It blocks the folders of all others. */
    isGivenUp(volume: LocalVolume): boolean;
}

/** Returns those of the volumes whose data this node lacks (hosts/steps/missing-volumes.sh). */
export async function missingOn(run: Run, node: string, all: LocalVolume[], join?: BeforeJoin): Promise<LocalVolume[]> {
    const own = all.filter(({ nodes, path }) => nodes.includes(node) && path && !path.includes("\n"));
    if (own.length === 0) {
        return [];
    }
    const lines = own.map(
        (one) => `${one.name} ${one.created} ${join?.isGivenUp(one) ? "given-up" : "kept"} ${one.path}`,
    );
    const command = await run.scriptCommand(`missing-volumes${join?.isNew ? " new" : ""}`, [
        listFile("volumes", lines),
    ]);
    const missing = (await new AnyMaster([node], run.inputs.access).run(command)).split("\n");
    return own.filter(({ name }) => missing.includes(`missing=${name}`));
}

/**
 * Deletes these volumes with their claims and pods, so that the owners of those make them again on other nodes. No driver deletes a
 * volume's files.
 */
export async function freeClaims(
    run: Run,
    volumes: LocalVolume[],
    anyMaster: AnyMaster = run.anyMaster,
): Promise<void> {
    const { cluster } = run;
    for (const [namespace, own] of Map.groupBy(volumes, ({ claim }) => claim.split("/")[0])) {
        const claims = own.map(({ claim }) => claim.split("/")[1]);
        const fields = { name: ".metadata.name", used: ".spec.volumes[*].persistentVolumeClaim.claimName" };
        const pods = (await anyMaster.list(`pods --namespace ${namespace}`, fields)).filter(({ used }) =>
            used.split(" ").some((claim) => claims.includes(claim)),
        );
        const names = own.map(({ name }) => `pv/${name}`).join(" ");
        const objects = [...claims.map((name) => `pvc/${name}`), ...pods.map(({ name }) => `pod/${name}`), names];
        await requireEngine(cluster);
        const retained = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Retain" } });
        await anyMaster.kubectl(`patch ${names} --patch "$(cat)"`, retained);
        await anyMaster.kubectl(`delete --namespace ${namespace} --ignore-not-found --wait=false ${objects.join(" ")}`);
        for (const volume of own) {
            const words = `has deleted ${volumeInWords(volume)}, and that claim, because allowLossOf has ${someNames(volume.nodes)}`;
            await pulumi.log.info(words, cluster);
        }
    }
}
