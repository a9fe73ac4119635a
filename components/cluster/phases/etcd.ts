import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { ExternalEtcd } from "../../etcd/externalEtcd";
import { type SnapshotKeys, storeSnapshots } from "../../etcd/snapshotStore";
import type { ClusterContext } from "../../nodes/clusterContext";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";

/** Only with `etcd.topology: external`. Its members change after the masters are prepared. */
export function createExternalEtcd(
    context: ClusterContext,
    masters: JoiningMaster[],
    opts: pulumi.ComponentResourceOptions,
): ExternalEtcd | undefined {
    const isExternal = context.plan.etcd.topology === "external";
    return isExternal ? new ExternalEtcd(`${context.cluster}-etcd`, { ...context, masters }, opts) : undefined;
}

/** Checks that each master can use an etcd on other hosts. @param etcd if this program manages it */
export function checkEtcd(plan: ClusterPlan, masters: JoiningMaster[], etcd: ExternalEtcd | undefined): HostStep[] {
    return plan.etcd.topology === "stacked" ? [] : masters.map((master) => master.checkEtcd(etcd?.ready ?? []));
}

/** Gives each host with an etcd member the settings of `snapshots.s3`, after it has joined. */
export function configureSnapshotStore(
    { inputs, plan, cluster }: Run,
    etcd: ExternalEtcd | undefined,
    mastersJoined: Rollout<JoiningMaster>,
    keys: SnapshotKeys | undefined,
): void {
    const members = etcd?.hosts ?? mastersJoined.map(({ host }, joined) => ({ host, joined }));
    const args = { cluster: inputs.name, plan, members, keys, secretAccessKey: inputs.s3SecretAccessKey };
    storeSnapshots(args, { parent: cluster });
}
