import type { ClusterPlan } from "../../../config/clusterPlan";
import type { Role } from "../../hostFiles/hostSettings";
import { hasChangedResources, hasNewInstance, type MachineFacts, notKnown } from "../../machines/machineRecord";
import { someNames } from "../someNames";

/** Ends each warning about machines and their data. */
export const seeMachines = "See docs/own-program.md#guard-the-disks";

export const newMachines =
    "give both the host and its machine's Pulumi resource a new name, and a new address if you set one, so that the new machine is created beside the old one";

/** Why a preview must fail if hosts are renamed on their machines. */
export function reuseRefusals(reuses: string[]): string[] {
    if (reuses.length === 0) {
        return [];
    }
    return [
        `A host cannot be renamed: it leaves at the end of the run, and needs its machine and its address until then. But ${reuses.slice(0, 5).join("; ")}${reuses.length > 5 ? "; and so on" : ""}.`,
        "To keep the machine, restore the former name, or remove the host in one run and add it in the next.",
        `To replace a machine that this program creates, ${newMachines}. A resource that is named above needs a new name in any case.`,
        `If a disk is gone already, first run 'pulumi up' with the former entry and 'lost: true', in place of the new entry. If the cluster no longer answers, follow docs/emergencies.md#a-lost-quorum. ${seeMachines}`,
    ];
}

/** Why a preview must fail. In a run it is too late: the machines have changed before the cluster sees them. */
export function machineRefusals({ loadBalancers, allowLossOf = [] }: ClusterPlan, machines: MachineFacts[]): string[] {
    const notAllowed = (names: string[]): string[] => names.filter((name) => !allowLossOf.includes(name));
    const withData = withNewDisks(machines, "master", "etcd");
    const ofWorkers = notAllowed(machines.filter(isReplacedWorker).map(({ name }) => name));
    const ofBalancers = withNewDisks(machines, "load-balancer");
    const refusals = [
        withData.length > 0 &&
            `The instance of ${someNames(withData)} changes, or is not known. A master or etcd host loses its data with its disk, and allowLossOf does not cover that. To replace it, ${newMachines}. If a disk is gone already, set 'lost: true' on its host, or follow docs/emergencies.md#a-lost-quorum.`,
        ofWorkers.length > 0 &&
            `${someNames(ofWorkers)} would get a new disk without a drain, and lose any local volumes. To replace a worker with a drain, ${newMachines}. To accept the loss, add ${ofWorkers.join(", ")} to allowLossOf.`,
        ofBalancers.length === loadBalancers.length &&
            notAllowed(ofBalancers).length > 0 &&
            `Every load balancer would get a new disk, so the cluster would have no endpoint for a while. Keep one as it is, or set allowLossOf: [${ofBalancers.join(", ")}].`,
    ].filter((refusal) => refusal !== false);
    const ifIntact = `If a disk stays intact, as in a resize, remove the host's 'instance' for this run, and derive its 'host' from its machine, even if the address is fixed. Then nothing prevents a rebuild under the same ID. ${seeMachines}`;
    return refusals.length > 0 ? [...refusals, ifIntact] : [];
}

export function machineWarnings(machines: MachineFacts[]): string[] {
    const unsure = machines.filter(
        (one) => one.isInUse && !(one.instance && one.former?.instance) && hasChangedResources(one),
    );
    const changedTogether = (role: Role): string[] => {
        const changed = machines.filter((one) => one.isInUse && one.role === role && hasChangedResources(one));
        return changed.length > 1 ? changed.map(({ name }) => name) : [];
    };
    const messages: [hosts: string[], message: string][] = [
        [
            unsure.map(({ name }) => name),
            "a resource that the host comes from changes. If its machine gets a new disk, all data on it is lost. Set 'instance' to guard against that",
        ],
        [
            [...changedTogether("master"), ...changedTogether("etcd")],
            "their machines change at the same time. If that restarts them, as a resize does, the cluster is down until they return. Change one machine in each run",
        ],
        [
            withNewDisks(machines, "worker"),
            "with a new instance, a worker is not drained, loses its local volumes, and joins again",
        ],
        [
            withNewDisks(machines, "load-balancer"),
            "with a new instance, a load balancer loses its connections, and is set up again. It must keep its address",
        ],
    ];
    return messages.flatMap(([hosts, message]) =>
        hosts.length > 0 ? `${someNames(hosts)}: ${message}. ${seeMachines}` : [],
    );
}

/** A preview cannot ask the cluster for volumes and workloads. Most providers give a replacement no ID there. */
function isReplacedWorker(machine: MachineFacts): boolean {
    const { role, isInUse, ownSources = [], ids, former } = machine;
    const isReplaced = ownSources.some((source) => ids?.[source] === notKnown && former?.sources?.includes(source));
    return role === "worker" && isInUse && (isReplaced || hasNewInstance(machine));
}

function withNewDisks(machines: MachineFacts[], ...roles: Role[]): string[] {
    return machines
        .filter((one) => one.isInUse && roles.includes(one.role) && hasNewInstance(one))
        .map(({ name }) => name);
}
