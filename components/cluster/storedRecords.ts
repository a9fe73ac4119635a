import { formerRecords, isFormerRecord } from "../migrations/4-deletes";
import { addonsType } from "../pulumi/clusterTypes";
import { revealed } from "../pulumi/markedSecrets";
import { stashType } from "../pulumi/pluginTypes";
import type { ResourceOutputs, StoredResource } from "../pulumi/state";
import { parseUrn } from "../pulumi/urn";
import { type HostRecord, recordName } from "../state/hostRecord";

/** Whether this is the record of a host or of a step. An add-on may have such a name, too. */
export function isRecord(urn: string): boolean {
    return (
        isFormerRecord(urn) ||
        (/-(record|undo)$/.test(urn) && parseUrn(urn).type === stashType && !urn.includes(addonsType))
    );
}

/**
 * Reads the records of a cluster by their names, for runs and for commands.
 * @param resources those below the cluster, from a state of any format
 */
export function storedRecords(cluster: string, resources: StoredResource[]): Map<string, HostRecord> {
    const inputsOf = (matches: (urn: string) => boolean): HostRecord[] =>
        resources.filter(({ urn }) => matches(urn)).map(({ outputs }) => revealed(outputs?.input) as HostRecord);
    const records = [
        ...formerRecords(cluster, resources).map(({ record }) => record),
        ...inputsOf(isFormerRecord),
        ...inputsOf((urn) => isRecord(urn) && !isFormerRecord(urn)),
    ];
    return new Map(records.map((record) => [recordName(record), record]));
}

/** The names that the cluster with this id had when its records were saved. */
export function namesInRecords(state: ResourceOutputs, id: string | undefined): string[] {
    const names = Object.entries(state).flatMap(([urn, resource]) => {
        const record = isRecord(urn) ? (revealed(resource?.outputs?.input) as HostRecord | undefined) : undefined;
        return id && record?.cluster === id ? parseUrn(urn).name.slice(0, -recordName(record).length - 1) : [];
    });
    return [...new Set(names)];
}
