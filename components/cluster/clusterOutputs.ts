import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { newest } from "../../config/upgradePolicy";
import type { ExternalEtcd } from "../etcd/externalEtcd";
import { maintainedVersion } from "../hostFiles/maintainCommand";
import type { ClusterContext } from "../nodes/clusterContext";
import { certificatesEnd } from "../nodes/joiningMaster";
import { certificateWarnings, type Ends, lastingCertificateWarnings } from "../pki/certificateWarnings";
import { secretIfAny } from "../pulumi/keepSecret";
import type { ClusterInputs } from "./clusterInputs";
import type { ControlPlane } from "./nodeOrder";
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

/** The newest version of Kubernetes on the masters. */
export function runningVersion({ reconciled }: ControlPlane, plan: ClusterPlan): pulumi.Output<string> {
    return pulumi
        .all(reconciled.all.map(({ update }) => update))
        .apply((commands) => newest(commands.flatMap((one) => maintainedVersion(one) ?? [])) ?? plan.kubernetesVersion);
}

/** What later runs and the commands read. Settings that the masters have refused must not become the ones that those insist on. */
export function recordedOutputs(
    { applied }: ClusterInputs,
    { joined }: ControlPlane,
    checked: Promise<CheckedState>,
): pulumi.Inputs {
    const accepted = pulumi.all(joined.all.map(({ urn }) => urn)).apply(async () => (await checked).record);
    return { record: secretIfAny(accepted), applied: pulumi.secret(accepted.apply(() => applied)) };
}
