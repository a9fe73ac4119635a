import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { unknownValue } from "@pulumi/pulumi/runtime/rpc";
import { settingsRecord } from "../../../config/settingChanges";
import { stateFormat } from "../../migrations/format";
import { irreplaceableOutput } from "../../pulumi/irreplaceable";
import { nameInUrn } from "../../pulumi/nameInUrn";
import { resolved } from "../../pulumi/resolved";
import type { ResourceOutputs } from "../../pulumi/state";
import type { ClusterInputs } from "../clusterInputs";
import type { ClusterRecord } from "../clusterRecord";
import { upgradedFrom } from "../plan/rollback";
import type { Run } from "../run";

interface Fingerprint {
    name: string;
    former?: string;
    /** Undefined in the preview of a new resource. */
    present?: string;
}

/**
 * Compares the keys and the cluster's id with those of the last run, and returns the new record.
 * @throws RunError if one would change
 */
export async function checkFingerprints(run: Run): Promise<ClusterRecord> {
    const { plan, previous, inputs } = run;
    const { record } = previous;
    const { state } = inputs;
    refuseOtherCluster(inputs, await resolved(run.firstMaster.id.result));
    const all = await Promise.all(
        run
            .resourcesSoFar()
            .filter(irreplaceableOutput)
            .map((one) => fingerprintOf(one, state, record)),
    );
    refuseReplaced(all.filter(({ former, present }) => former !== undefined && former !== present));
    // A saved plan must have each name that the run records.
    const ofNew = pulumi.runtime.isDryRun() ? unknownValue : undefined;
    const entries = all.flatMap(({ name, present = ofNew }) => (present ? [[name, present]] : []));
    const from = upgradedFrom(plan.kubernetesVersion, previous, record) ?? record?.upgradedFrom;
    return {
        format: stateFormat,
        fingerprints: Object.fromEntries(entries),
        settings: settingsRecord(plan),
        ...(from && { upgradedFrom: from }),
    };
}

/** The hosts would refuse, too. But by then they have records under the new name, which a program with the old name cannot delete. */
function refuseOtherCluster({ name, state, previous }: ClusterInputs, id: string | undefined): void {
    if (previous.name !== name && previous.id !== undefined && previous.id !== id) {
        throw new pulumi.RunError(
            `The cluster ${name} is new, but one of its masters belongs to the cluster ${previous.name} of this stack. No host was changed. If you have renamed the component, undo that, or add an alias. Otherwise check the host's address.`,
        );
    }
    if (
        id !== undefined &&
        previous.id === undefined &&
        Object.values(state).some((one) => one?.outputs?.result === id)
    ) {
        throw new pulumi.RunError(
            `The cluster ${name} is renamed in a run that also changes the addresses of all its masters. No host was changed. Make one change after the other.`,
        );
    }
}

async function fingerprintOf(
    resource: pulumi.Resource,
    state: ResourceOutputs,
    record: ClusterRecord | undefined,
): Promise<Fingerprint> {
    const property = irreplaceableOutput(resource) as string;
    const outputs = resource as unknown as Record<string, pulumi.Output<string>>;
    const [urn, id, value] = await Promise.all([outputs.urn, outputs.id, outputs[property]].map(resolved));
    const name = nameInUrn(urn);
    // A cluster has no record until a run has passed its checks.
    const former = record?.fingerprints[name] ?? digestOf(state[urn]?.outputs?.[property]);
    // The preview of an update knows the resource's id, but may not know its outputs.
    return { name, former, present: digestOf(value) ?? (id ? former : undefined) };
}

function digestOf(value: unknown): string | undefined {
    return typeof value === "string" ? createHash("sha256").update(value).digest("hex").slice(0, 32) : undefined;
}

function refuseReplaced(replaced: Fingerprint[]): void {
    if (replaced.length > 0) {
        throw new pulumi.RunError(
            [
                `The cluster cannot work with a new ${replaced.map(({ name }) => name).join(", ")}: its hosts and data need the present one. No host was changed.`,
                "Run 'pulumi up' without --replace, after 'pulumi state untaint' if the resource is tainted.",
                "If this message stays, the state has lost the value: restore an earlier state with 'pulumi stack import' (docs/emergencies.md#import-an-earlier-state), or finish 'pulumi destroy', now without --run-program. Without an earlier state, see docs/emergencies.md#a-lost-state.",
            ].join("\n"),
        );
    }
}
