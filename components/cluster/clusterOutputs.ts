import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { newest } from "../../config/upgradePolicy";
import type { ExternalEtcd } from "../etcd/externalEtcd";
import { maintainedVersion } from "../hostFiles/maintainCommand";
import type { ClusterContext } from "../nodes/clusterContext";
import { certificatesEnd } from "../nodes/joiningMaster";
import { certificateWarnings, type Ends, lastingCertificateWarnings } from "../pki/certificateWarnings";
import { requireNoFailure } from "../pulumi/failedResources";
import { throwWithFixedMessage } from "../pulumi/fixedMessage";
import { secretIfAny } from "../pulumi/keepSecret";
import { beforeLeaving, type LeavingArgs } from "./beforeLeaving";
import type { ClusterInputs } from "./clusterInputs";
import type { ClusterRecord } from "./clusterRecord";
import type { ControlPlane } from "./nodeOrder";
import { leavingNodes } from "./previousCluster";
import type { CheckedState } from "./stateCheck";

/** Returns the earliest expiry of the certificates on each master and etcd member, and warns of those that expire soon. */
export function watchCertificates(
    { plan: { certificates, adopted }, pki }: ClusterContext,
    { masters, joined, reconciled }: ControlPlane,
    etcd: ExternalEtcd | undefined,
    cluster: pulumi.Resource,
): pulumi.Output<Ends> {
    const masterEnds = pulumi.output(
        Object.fromEntries(
            masters.map((master) => [master.config.name, certificatesEnd(joined.on(master), reconciled.on(master))]),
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
    { reconciled }: ControlPlane,
    plan: ClusterPlan,
    settled: pulumi.Output<unknown>,
): pulumi.Output<string> {
    return pulumi
        .all([pulumi.all(reconciled.all.map(({ update }) => update)), settled])
        .apply(
            ([commands]) => newest(commands.flatMap((one) => maintainedVersion(one) ?? [])) ?? plan.kubernetesVersion,
        );
}

export interface RunEnd {
    /**
     * Known once the masters have joined, taints are changed, and nodes may leave. Settings that the masters have refused must not become the ones that
     * later runs insist on, and the run after a failure must still see which nodes are new.
     */
    accepted: pulumi.Output<ClusterRecord>;
    /** Known when the program waits for nothing more. */
    settled: pulumi.Output<void>;
}

export function endRun(
    args: LeavingArgs,
    { joined }: ControlPlane,
    checked: Promise<CheckedState>,
    cluster: pulumi.Resource,
    tainted: Promise<unknown>,
): RunEnd {
    const settled = checked.then(({ previous }) => beforeLeaving(args, previous, cluster)).catch(throwWithFixedMessage);
    settled.catch(() => {}); // the outputs report it, but may begin to wait for it later
    const accepted = pulumi.all(joined.all.map(({ urn }) => urn)).apply(async () => {
        const { previous, record } = await checked;
        await tainted;
        requireNoFailure();
        if (leavingNodes(args.plan, previous).length > 0) {
            await settled;
        }
        return record;
    });
    return { accepted, settled: accepted.apply(() => settled) };
}

/** What later runs and the commands read. */
export function recordedOutputs({ applied }: ClusterInputs, accepted: pulumi.Output<ClusterRecord>): pulumi.Inputs {
    return { record: secretIfAny(accepted), applied: pulumi.secret(accepted.apply(() => applied)) };
}
