// Until 0.6.0, steps have stored the commands that take a host out of the cluster and wipe it, and hosts had no records.

import type * as pulumi from "@pulumi/pulumi";
import { clusterType } from "../pulumi/clusterTypes";
import { revealed, storedSecret } from "../pulumi/markedSecrets";
import { roleOfComponent } from "../pulumi/nodeTypes";
import { stepTypes } from "../pulumi/pluginTypes";
import type { StoredResource } from "../pulumi/state";
import { hostStepsWhere, type UndoneStepName } from "../pulumi/steps";
import { parseUrn } from "../pulumi/urn";
import { type HostRecord, hookName, recordName, type StoredLogin } from "../state/hostRecord";
import { stateFormat } from "./format";
import { migrated, migratedState } from "./resources";

/**
 * Stands for a record until a run has saved the real one, or has removed the host. It is a component, because the engine lets a
 * migration add no other resource.
 */
const formerRecordType = "kubeadm:index:FormerRecord";

export const isFormerRecord = (urn: string): boolean => urn.includes(`${formerRecordType}::`);

/** The outputs of a step. Only a `remote.Command` has `stdin`, and only the plugin's resource `lastStdin`. */
interface StoredStep {
    connection: StoredLogin["connection"];
    delete?: string;
    stdin?: string;
    lastStdin?: string;
}

export function hasStoredDelete({ urn, outputs }: StoredResource): boolean {
    const { types, type, name } = parseUrn(urn);
    const isStep = types.includes(clusterType) && stepTypes.includes(type);
    return isStep && outputs?.delete !== undefined && !name.endsWith("-deletion-guard");
}

interface FormerRecord {
    record: HostRecord;
    /** The step whose delete it takes over. */
    from: StoredResource;
}

/** Returns none for a state without stored deletes. @param resources those below the cluster */
export function formerRecords(cluster: string, resources: StoredResource[]): FormerRecord[] {
    if (!resources.some(hasStoredDelete)) {
        return [];
    }
    const byName = new Map(resources.map((one) => [parseUrn(one.urn).name.slice(cluster.length + 1), one]));
    const id = revealed(byName.get("id")?.outputs?.result) as string | undefined;
    const ofHosts = [...byName].flatMap(([name, from]) => ofHost(name, from, byName) ?? []);
    const ofSteps = [...byName].flatMap(([name, from]) => ofStep(name, from, ofHosts) ?? []);
    return [...ofHosts, ...ofSteps].map(({ record, from }) => ({ record: { ...record, cluster: id }, from }));
}

function ofHost(name: string, from: StoredResource, byName: Map<string, StoredResource>): FormerRecord | undefined {
    const { types, type } = parseUrn(migrated(from).urn);
    const host = /^(.+)-(host|reset|install-load-balancer)$/.exec(name)?.[1];
    const role = roleOfComponent(types.at(-2));
    if (!host || !role || !stepTypes.includes(type)) {
        return undefined;
    }
    const wasRemoved = byName.has(`${host}-forget`) || byName.has(`${host}-revoke`);
    // `lost: true` took the deletes away, except in 0.1.0. A state with the record of a change has been updated since.
    const lost = !hasStoredDelete(from) || (wasRemoved && !byName.has("changes") && !byName.has("drains"));
    const returns = Number(revealed(byName.get(`${host}-removals`)?.outputs?.input) ?? 0) + Number(wasRemoved && !lost);
    return { record: { host, role, returns, ...(lost ? { lost } : { login: loginOf(from) }) }, from };
}

function ofStep(name: string, from: StoredResource, hosts: FormerRecord[]): FormerRecord | undefined {
    const [script, ...args] = String(revealed(from.outputs?.delete)).split("/step ").at(-1)?.split(" ") ?? [];
    const [step] = hostStepsWhere(({ undo }) => undo === script) as UndoneStepName[];
    const [, host, suffix] = new RegExp(`^(.+)-${step}(?:-([\\d.:a-f]+))?(?:-undo)?$`).exec(name) ?? [];
    const role = step && hosts.find(({ record }) => record.host === host)?.record.role;
    // The peer of a lost load balancer was retained.
    return (
        role && { record: { host, role, step, suffix, args, lost: from.retainOnDelete, login: loginOf(from) }, from }
    );
}

function loginOf({ outputs }: StoredResource): StoredLogin {
    const { connection, delete: command = "", stdin = "", lastStdin = stdin } = revealed(outputs) as StoredStep;
    if (command.includes("sudo -k -S ")) {
        return { connection, elevation: { how: "password", password: lastStdin.split("\n", 1)[0] } };
    }
    return { connection, elevation: { how: command.includes("sudo -n ") ? "passwordless" : "root" } };
}

/** Takes the deletes out of a cluster's steps, without running one, and gives their work to the hook. */
export function withoutStoredDeletes({
    urn,
    oldState,
}: pulumi.StateMigrationArgs): pulumi.StateMigrationResult | undefined {
    const [root, ...resources] = oldState as StoredResource[];
    const cluster = parseUrn(root.urn).name;
    const records = formerRecords(cluster, resources).map((one) => ({ ...one, ...placeOf(one, cluster) }));
    if (records.length === 0) {
        return undefined;
    }
    const own = new Set(oldState.map((one) => one.urn));
    const urnsWhere = (matches: (record: HostRecord) => boolean): string[] =>
        records.filter(({ record }) => matches(record)).map((one) => one.urn);
    const resourceHooks = { BeforeDelete: [hookName(parseUrn(urn).name)] };
    const added = records.map(({ record, from, ...place }) => {
        const input = { ...record, login: record.login && storedSecret(record.login) };
        const machines = from.dependencies?.filter((one) => !own.has(one)) ?? [];
        return {
            ...place,
            type: formerRecordType,
            custom: false,
            inputs: { input },
            outputs: { input },
            dependencies: [...machines, ...urnsWhere((other) => rankOf(other) < rankOf(record))],
            resourceHooks,
        };
    });
    const recordOf = new Map(records.map(({ from, urn }) => [from, urn]));
    // The engine refuses any change to a provider, even an empty list.
    const disarmed = resources.map((one) => ({
        ...(hasStoredDelete(one) ? withoutDelete(one) : one),
        ...(recordOf.has(one) && { dependencies: [...(one.dependencies ?? []), recordOf.get(one)] }),
        ...(one.urn.endsWith(`::${cluster}-deletion-guard`) && { resourceHooks }),
    }));
    const components = migratedState(resources).slice(resources.length);
    return { newState: [withPresentFormat(root), ...components, ...added, ...disarmed] };
}

function placeOf({ record, from }: FormerRecord, cluster: string): { urn: string; parent?: string } {
    const { urn, parent } = migrated(from);
    const { type, name } = parseUrn(urn);
    const above = urn.slice(0, -`${type}::${name}`.length);
    return { urn: `${above}${formerRecordType}::${cluster}-${recordName(record)}`, parent };
}

/** A record with a higher one goes earlier, as in components/state/records.ts. */
function rankOf({ role, step }: HostRecord): number {
    const isNode = role === "master" || role === "worker";
    return step === "peer" ? 1 : step === "virtual-ip" ? 2 : isNode || step ? 3 : 0;
}

function withoutDelete(step: StoredResource): StoredResource {
    const without = ({
        delete: command,
        lastStdin,
        ...rest
    }: Record<string, unknown> = {}): Record<string, unknown> => {
        if (lastStdin !== undefined) {
            return { ...rest, connection: undefined }; // the plugin kept it only for the delete
        }
        // The delete of a Command got the last line of its stdin. With that line, the step would run again.
        const hasLastLine = String(revealed(command)).startsWith("tail -n 1 ");
        return hasLastLine
            ? { ...rest, stdin: storedSecret(String(revealed(rest.stdin)).replace(/(?<![^\n]).*\n$/, "\n")) }
            : rest;
    };
    return { ...step, inputs: without(step.inputs), outputs: without(step.outputs) };
}

/** An earlier release would store the deletes again, also if this run fails. */
function withPresentFormat(cluster: StoredResource): StoredResource {
    const stored = cluster.outputs?.record;
    if (!stored) {
        return cluster;
    }
    const record = { ...(revealed(stored) as object), format: stateFormat };
    return { ...cluster, outputs: { ...cluster.outputs, record: storedSecret(record) } };
}
