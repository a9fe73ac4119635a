// The records that states before 0.6.0 lack, or have in another form.

import type * as pulumi from "@pulumi/pulumi";
import type { SettingsRecord } from "../../config/settingChanges";
import { clusterType } from "../pulumi/clusterTypes";
import { stashType } from "../pulumi/pluginTypes";

/** 0.4.0 recorded only the runs that drained nodes, as CLUSTER-drains and CLUSTER-drains-ended. */
export function withChangeRecordRenamed(urn: string): string {
    return urn.includes(`${clusterType}$${stashType}::`) ? urn.replace(/-drains(-ended)?$/, "-changes$1") : urn;
}

/** @param name the present one of such a record */
export function changeRecordAliases(name: string): pulumi.Alias[] {
    return [{ name: name.replace(/-changes(-ended)?$/, "-drains$1") }];
}

/**
 * In 0.4.0, the record of a machine did not name the resources that it comes from, but had one digest of them all.
 * @returns whether the resources with this digest were those of the leaving host, and of no host that stays
 */
export function wereOnlyOf(
    digest: string | undefined,
    leaving: { resources?: string } | undefined,
    staying: { resources?: string }[],
): boolean {
    return digest === leaving?.resources && !staying.some(({ resources }) => resources === digest);
}

/** Before 0.5.0, charts were installed without the record of an attempt. */
export function lacksAttempt(previous: { name: string }[], chart: string, attempt: string): boolean {
    const names = previous.map(({ name }) => name);
    return names.includes(chart) && !names.includes(attempt);
}

/** A record without the API servers' port is from a release that knew only the usual one. */
export function withRecordedPort(settings: SettingsRecord): SettingsRecord {
    return { ...settings, immutable: { "kubeadm.bindPort": "6443", ...settings.immutable } };
}
