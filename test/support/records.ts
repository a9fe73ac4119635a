import { strict as assert } from "node:assert";
import { isRecord } from "../../components/cluster/storedRecords";
import { revealed } from "../../components/pulumi/markedSecrets";
import type { HostRecord } from "../../components/state/hostRecord";
import type { Registered } from "./engine/register";

/** The records among the resources on the mocks, by the names of their resources. */
export function recordsIn(resources: Registered[]): Map<string, HostRecord> {
    const records = resources.filter(({ type, name }) => isRecord(`urn:pulumi:s::p::${type}::${name}`));
    return new Map(records.map(({ name, inputs }) => [name, revealed(inputs.input) as HostRecord]));
}

export function recordOf(resources: Registered[], name: string): HostRecord {
    return recordsIn(resources).get(name) ?? assert.fail(`${name} is not registered`);
}
