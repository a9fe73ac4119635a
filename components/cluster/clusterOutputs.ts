import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { newest } from "../../config/upgradePolicy";
import type { ExternalEtcd } from "../etcd/externalEtcd";
import { maintainedVersion } from "../hostFiles/maintainCommand";
import type { ClusterContext } from "../nodes/clusterContext";
import { certificatesEnd, type JoiningMaster } from "../nodes/joiningMaster";
import type { Rollout } from "../nodes/rollout";
import { certificateWarnings, type Ends, lastingCertificateWarnings } from "../pki/certificateWarnings";
import { requireNoFailure } from "../pulumi/failedResources";
import { secretIfAny } from "../pulumi/keepSecret";
import type { ClusterRecord } from "./clusterRecord";
import { leavingNodes } from "./previousCluster";
import type { Run } from "./run";

/** The masters, and their last steps. */
export interface MasterSteps {
    masters: JoiningMaster[];
    joined: Rollout<JoiningMaster>;
    updated: Rollout<JoiningMaster>;
}

/** Returns the earliest expiry of the certificates on each master and etcd member, and warns of those that expire soon. */
export function watchCertificates(
    { plan: { certificates, adopted }, pki }: ClusterContext,
    { masters, joined, updated }: MasterSteps,
    etcd: ExternalEtcd | undefined,
    cluster: pulumi.Resource,
): pulumi.Output<Ends> {
    const masterEnds = pulumi.output(
        Object.fromEntries(
            masters.map((master) => [master.config.name, certificatesEnd(joined.on(master), updated.on(master))]),
        ),
    );
    const warn = (warning: string) => pulumi.log.warn(warning, cluster);
    pulumi
        .all([masterEnds, pki.renewalClock.urn])
        .apply(([ends, clock]) => certificateWarnings(ends, certificates, clock, adopted).forEach(warn));
    pki.lastingEnds.apply((ends) => lastingCertificateWarnings(ends, certificates.warnBeforeDays).forEach(warn));
    return pulumi
        .all([masterEnds, etcd?.certificatesEnd ?? {}])
        .apply(([ofMasters, ofMembers]) => ({ ...ofMasters, ...ofMembers }));
}

/** The newest version of Kubernetes on the masters. A program in another language fails only through such an output. */
export function runningVersion(
    { updated }: MasterSteps,
    plan: ClusterPlan,
    settled: pulumi.Output<unknown>,
): pulumi.Output<string> {
    return pulumi
        .all([pulumi.all(updated.all.map(({ update }) => update)), settled])
        .apply(
            ([commands]) => newest(commands.flatMap((one) => maintainedVersion(one) ?? [])) ?? plan.kubernetesVersion,
        );
}

/** The work that the program does itself. */
export interface LastWork {
    tainted: Promise<unknown>;
    /** When it ends, Pulumi deletes the resources of the hosts that leave. */
    finished: Promise<void>;
}

/**
 * The record for the next run. It is known once the masters have joined, taints are changed, and nodes may leave. Settings that the
 * masters have refused must not become the ones that later runs insist on, and the run after a failure must still see which nodes
 * are new. The commands need those nodes earlier, so this saves the configuration for them.
 */
export function acceptedRecord(
    { plan, checked, firstMaster, inputs }: Run,
    { joined, tainted, finished }: MasterSteps & LastWork,
): pulumi.Output<ClusterRecord> {
    const removesNodes = pulumi.all(joined.all.map(({ urn }) => urn)).apply(async () => {
        const { previous } = await checked;
        await tainted;
        requireNoFailure();
        return leavingNodes(plan, previous).length > 0;
    });
    firstMaster.saveNewestConfig(removesNodes.apply((removes) => (removes ? inputs.applied : undefined)));
    return removesNodes.apply(async (removes) => {
        if (removes) {
            await finished;
        }
        return (await checked).nextRecord;
    });
}

/** What later runs and the commands read. */
export function recordedOutputs({ inputs }: Run, accepted: pulumi.Output<ClusterRecord>): pulumi.Inputs {
    return {
        record: secretIfAny(accepted),
        applied: pulumi.secret(accepted.apply(() => inputs.applied)),
        // With it, the commands list the bucket when no host is left.
        ...(inputs.plan.snapshots.s3 && {
            s3SecretAccessKey: pulumi.secret(accepted.apply(() => inputs.s3SecretAccessKey)),
        }),
    };
}
