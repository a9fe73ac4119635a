import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { masked } from "../../config/validation/secrets";
import type { ResourceOutputs } from "../pulumi/state";
import type { HostStep } from "../ssh/hostStep";
import { reportOf } from "./checkReport";
import { ownFindings } from "./ownFindings";

/** The component of a host, with its first step. */
export type PreparedHost = pulumi.Resource & { config: { name: string }; prepared: HostStep };

/**
 * Warns of what `check` would find on the new hosts, as soon as their first step has ended (hosts/lib/system/needs.sh).
 * @param before has what steps have printed in earlier runs. That is not repeated, because the cause may be gone
 */
export function warnOfNewHosts(hosts: PreparedHost[], plan: ClusterPlan, before: ResourceOutputs): void {
    const begun = Date.now();
    const earlier = new Set(Object.values(before).map((resource) => resource?.outputs?.stdout));
    for (const host of pulumi.runtime.isDryRun() ? [] : hosts) {
        host.prepared.stdout.apply((stdout) => {
            if (stdout && !earlier.has(stdout)) {
                for (const warning of newHostWarnings(host.config.name, stdout, plan, begun)) {
                    pulumi.log.warn(warning, host);
                }
            }
        });
    }
}

/** @param begun the host has read its clock between this time and now, so only a time outside of these is wrong */
export function newHostWarnings(name: string, stdout: string, plan: ClusterPlan, begun: number): string[] {
    const ended = Date.now();
    const { ahead = 0, ...report } = reportOf(name, { stdout, ended });
    const certain = ahead > 0 ? ahead : Math.min(0, ahead + (ended - begun) / 1000);
    return ownFindings({ ...report, ahead: certain }, plan).map(({ words, advice }) =>
        masked(`${name}: ${words}${advice && `\nwhat to do: ${advice}`}`),
    );
}
