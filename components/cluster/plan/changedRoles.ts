import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import type { Role } from "../../pulumi/steps";
import { recordName } from "../../state/hostRecord";
import type { PreviousCluster } from "../previousCluster";

/** @throws RunError if a name gets another role. Its record would count as replaced, so the former host would never leave */
export function refuseChangedRoles(plan: ClusterPlan, { records }: Pick<PreviousCluster, "records">): void {
    const configured: [Role, { name: string }[]][] = [
        ["master", plan.masters],
        ["worker", plan.workers],
        ["etcd", plan.etcdHosts],
        ["load-balancer", plan.loadBalancers],
    ];
    for (const [role, hosts] of configured) {
        for (const { name } of hosts) {
            const former = records.get(recordName({ host: name }));
            if (former && !former.lost && former.role !== role) {
                throw new pulumi.RunError(
                    `${name} has the role ${former.role} in the cluster, and the configuration gives it the role ${role}. No host was changed. ` +
                        "Remove its entry and run 'pulumi up', so that it leaves. Then add it with its new role.",
                );
            }
        }
    }
}
