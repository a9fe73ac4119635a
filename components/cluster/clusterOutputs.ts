import * as pulumi from "@pulumi/pulumi";
import { newest } from "../../config/upgradePolicy";
import { maintainedVersion } from "../hostFiles/maintainCommand";
import { certificatesEnd } from "../nodes/joiningMaster";
import { type Ends, lastingCertificateWarnings } from "../pki/certificateWarnings";
import { requireNoFailure } from "../pulumi/failedResources";
import { secretIfAny } from "../pulumi/keepSecret";
import type { ClusterRecord } from "./clusterRecord";
import { changeTaints } from "./phases/changeTaints";
import { createKeys } from "./phases/createKeys";
import { joinMasters } from "./phases/joinMasters";
import { prepareControlPlane } from "./phases/prepareControlPlane";
import { updateMasters } from "./phases/updateMasters";
import { leavingNodes } from "./previousCluster";
import type { Run } from "./run";

/** Returns the earliest expiry of the certificates on each master and etcd member as the steps have last seen it, and warns of CAs that expire soon. */
export function watchCertificates(run: Run): pulumi.Output<Ends> {
    const { certificates } = run.plan;
    const { pki } = run.of(createKeys);
    const { masters, etcd } = run.of(prepareControlPlane);
    const [joined, { updated }] = [run.of(joinMasters), run.of(updateMasters)];
    const masterEnds = pulumi.output(
        Object.fromEntries(
            masters.map((master) => [master.config.name, certificatesEnd(joined.on(master), updated.on(master))]),
        ),
    );
    const warn = (warning: string) => pulumi.log.warn(warning, run.cluster);
    pki.lastingEnds.apply((ends) => lastingCertificateWarnings(ends, certificates.warnBeforeDays).forEach(warn));
    return pulumi
        .all([masterEnds, etcd?.certificatesEnd ?? {}])
        .apply(([ofMasters, ofMembers]) => ({ ...ofMasters, ...ofMembers }));
}

/** The newest version of Kubernetes on the masters. A program in another language fails only through such an output. */
export function runningVersion(run: Run, settled: pulumi.Output<unknown>): pulumi.Output<string> {
    const { plan } = run;
    const { updated } = run.of(updateMasters);
    return pulumi
        .all([pulumi.all(updated.all.map(({ update }) => update)), settled])
        .apply(
            ([commands]) => newest(commands.flatMap((one) => maintainedVersion(one) ?? [])) ?? plan.kubernetesVersion,
        );
}

/**
 * The record for the next run. It is known once the masters have joined, taints are changed, and nodes may leave. Settings that the
 * masters have refused must not become the ones that later runs insist on, and the run after a failure must still see which nodes
 * are new. The commands need those nodes earlier, so this saves the configuration for them.
 */
export function acceptedRecord(run: Run, finished: Promise<void>): pulumi.Output<ClusterRecord> {
    const { plan, previous, checked, firstMaster, inputs } = run;
    const removesNodes = pulumi.all(run.of(joinMasters).all.map(({ urn }) => urn)).apply(async () => {
        await run.of(changeTaints);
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
