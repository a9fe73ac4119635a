import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers } from "../../../config/pools";
import { byName } from "../../nodes/byName";
import type { DueRollouts } from "../../workloads/rolloutWaits";
import { isDue } from "../maintenanceProgress";
import { outdatedNodes, type PreviousCluster } from "../previousCluster";
import { maintenanceOrder } from "./maintenanceOrder";

type Named = { name: string };

/** Finds the nodes that stay, and that this run drains. */
export function dueRollouts(plan: ClusterPlan, previous: PreviousCluster): DueRollouts {
    const { reports, changes } = previous;
    const { kubernetesVersion: version, masters, maintenance } = plan;
    const isUnfinished = changes.ended !== changes.attempt;
    // Masters take their turns one at a time, so only the first one that is due can have been interrupted.
    const interruptedMaster = (due: Named[]): Named[] =>
        byName(masters.filter(({ name }) => due.some((host) => host.name === name)).map((config) => ({ config })))
            .slice(0, isUnfinished ? 1 : 0)
            .map(({ config }) => config);
    const rollout = (name: string, due: Named[], needNoApi = interruptedMaster(due)): DueRollouts["upgrade"] => ({
        name,
        nodes: due.map((host) => host.name),
        isActive: due.length > 0 || isUnfinished,
        needNoApi: needNoApi.map((host) => host.name),
    });
    const unpatched = maintenance
        ? maintenanceOrder(plan).flatMap((group) =>
              group.hosts.filter((host) => isDue(host, maintenance.generation, { reports })),
          )
        : [];
    const adopted = [...masters.filter(({ adopt }) => adopt), ...activeWorkers(plan)].filter(
        ({ name }) => !reports.has(`${name}-containerd`),
    );
    const [next] = unpatched;
    const needNoApi = [
        ...unpatched.filter(({ role }) => role === "etcd" || role === "load-balancer"),
        ...(isUnfinished && next && (next.role === "master" || next.loadBalancer) ? [next] : []),
    ];
    // A drain that has failed may be in the state.
    const drained = [...masters, ...activeWorkers(plan)].filter(
        ({ name, drained }) => drained && previous.isInitialized && (isUnfinished || !reports.has(`${name}-drain`)),
    );
    // Its step follows no repair of the masters, so waiting for their answer would stop the run that repairs them.
    const drainedBefore = drained.filter(({ name }) => reports.has(`${name}-drain`));
    return {
        upgrade: rollout(`upgrade ${version}`, outdatedNodes(plan, previous)),
        containerd: rollout("containerd", plan.adopted && plan.upgradesContainerd ? adopted : []),
        maintenance: rollout(`maintenance ${maintenance?.generation}`, unpatched, needNoApi),
        drain: rollout("drain", drained, drainedBefore),
    };
}
