import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers } from "../../../config/pools";
import { compare, rollBackFrom } from "../../../config/upgradePolicy";
import { needsCheckpoints } from "../../hostFiles/maintainCommand";
import { byName } from "../../nodes/byName";
import type { DueRollouts } from "../../workloads/rolloutWaits";
import { isDue } from "../maintenanceProgress";
import { maintenanceOrder } from "../plan/maintenanceOrder";
import { outdatedNodes, type PreviousCluster } from "../previousCluster";
import type { ChangedHost } from "../work/changedHosts";

type Named = { name: string };

/** Finds the nodes that stay, and that this run drains. */
export function dueRollouts(plan: ClusterPlan, previous: PreviousCluster, changed: ChangedHost[] = []): DueRollouts {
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
    const names = new Set([...outdatedNodes(plan, previous).map(({ name }) => name), ...needingCheckpoints(changed)]);
    const updated = [...names].map((name) => ({ name }));
    const isNewer = ({ name }: Named): boolean =>
        compare(previous.hosts.get(name)?.kubernetesVersion ?? version, version) > 0;
    // A rollback may have stopped after its last step.
    const isWayBack = updated.length > 0 ? updated.some(isNewer) : isUnfinished && Boolean(rollBackFrom(plan));
    return {
        upgrade: { ...rollout(`upgrade ${version}`, updated), ...(isWayBack && { isWayBack }) },
        containerd: rollout("containerd", plan.adopted && plan.upgradesContainerd ? adopted : []),
        maintenance: rollout(`maintenance ${maintenance?.generation}`, unpatched, needNoApi),
        drain: rollout("drain", drained, drainedBefore),
    };
}

/** The names of the nodes that are drained because their kubelets need new checkpoints. */
export function needingCheckpoints(changed: ChangedHost[]): string[] {
    return changed
        .flatMap(({ steps }) => steps)
        .filter(({ formerUpdate, update }) => needsCheckpoints(formerUpdate, update))
        .map(({ host }) => host);
}
