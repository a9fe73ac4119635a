import { storeSnapshots } from "../../etcd/snapshotStore";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";

/** Tells the API servers the members of an external etcd, and gives each host with a member the settings of `snapshots.s3`. */
export function configureEtcd(run: Run): void {
    const { name: cluster, plan, s3SecretAccessKey: secretAccessKey } = run.inputs;
    const { masters, etcd } = run.of(prepareControlPlane);
    const joins = run.of(joinMasters);
    etcd?.publishEndpoints(masters, joins);
    const members = etcd?.hosts ?? joins.map(({ host }, joined) => ({ host, joined }));
    storeSnapshots({ cluster, plan, members, keys: run.of(createKeys).snapshotKeys, secretAccessKey }, run.child);
}
