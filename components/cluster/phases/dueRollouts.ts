import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers } from "../../../config/pools";
import type { DueRollouts } from "../../workloads/rolloutWaits";
import { isDue } from "../maintenanceProgress";
import { outdatedNodes, type PreviousCluster } from "../previousCluster";
import { maintenanceOrder } from "./maintenanceOrder";

/** Finds the nodes that stay, and that this run drains. */
export function dueRollouts(plan: ClusterPlan, previous: PreviousCluster): DueRollouts {
    const { reports, changes } = previous;
    const { kubernetesVersion: version, masters, maintenance } = plan;
    const rollout = (name: string, due: { name: string }[]): DueRollouts["upgrade"] => ({
        name,
        nodes: due.map((host) => host.name),
        isActive: due.length > 0 || changes.ended !== changes.attempt,
    });
    const unpatched = maintenance
        ? maintenanceOrder(plan).flatMap((group) =>
              group.hosts.filter((host) => isDue(host, maintenance.generation, { reports })),
          )
        : [];
    const adopted = [...masters.filter(({ adopt }) => adopt), ...activeWorkers(plan)].filter(
        ({ name }) => !reports.has(`${name}-containerd`),
    );
    return {
        upgrade: rollout(`upgrade ${version}`, outdatedNodes(plan, previous)),
        containerd: rollout("containerd", plan.adopted && plan.upgradesContainerd ? adopted : []),
        maintenance: rollout(`maintenance ${maintenance?.generation}`, unpatched),
    };
}
