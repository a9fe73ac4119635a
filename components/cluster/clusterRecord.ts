import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig } from "../../config/schema/cluster";
import type { SettingsRecord } from "../../config/settingChanges";
import type { Secret } from "../../config/validation/secrets";
import { stateFormat } from "../migrations/format";

/** What the state keeps about a cluster, as the output `record` of its component. */
export interface ClusterRecord {
    format: number;
    /** Digests of the CAs, keys and the cluster id, by the names of their resources. */
    fingerprints: Record<string, string>;
    settings: SettingsRecord;
    /** The cluster's last release of an earlier minor version, to which a rollback may return. */
    upgradedFrom?: string;
}

/** The secret output `applied` of the component. It lets the commands work for programs without this project's stack file. */
export interface AppliedConfig {
    config: ClusterConfig;
    masterCount?: number;
    secrets: Secret[];
}

/** Reads the record from the outputs that the state has of a cluster. @throws RunError if a newer version has written it */
export function recordIn(outputs: Record<string, unknown> | undefined): ClusterRecord | undefined {
    const record = outputs?.record as ClusterRecord | undefined;
    if (record && record.format > stateFormat) {
        throw new pulumi.RunError(
            `A newer version of kubeadm-ha has written this stack's state (format ${record.format}; this version knows ${stateFormat}). No host was changed. Use that version, or a later one.`,
        );
    }
    return record;
}
