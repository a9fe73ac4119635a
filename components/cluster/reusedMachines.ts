import type { ClusterPlan } from "../../config/clusterPlan";
import { hostAndPortOf } from "../../config/schema/formats";
import { sshEndpoints } from "../../config/ssh/sshEndpoint";
import { hasChangedResources, hasNewInstance, type MachineFacts } from "../machines/machineRecord";
import { leavingHosts, type PreviousCluster, type PreviousHost } from "./previousCluster";

/** A host that leaves, and the one that gets its machine or address. */
export interface Reuse {
    leaving: string;
    successor: string;
}

/** Finds hosts that cannot leave in order, because their machine is changed or becomes another node before they do. */
export function reusedMachines(plan: ClusterPlan, previous: PreviousCluster, machines: MachineFacts[]): Reuse[] {
    const endpoints = [...sshEndpoints(plan)].map(([name, { host, port }]) => ({
        name,
        address: hostAndPortOf(host, port),
    }));
    const changing = machines.filter((one) => hasNewInstance(one) || one.changedSources?.length);
    // A load balancer can share a host with a node, and a new name does it no harm.
    const isNewNode = (name: string): boolean =>
        !previous.joined.has(name) && !plan.loadBalancers.some((balancer) => balancer.name === name);
    return leavingHosts(plan, previous).flatMap((host) => {
        const successor =
            changing.find((machine) => changesMachineOf(host, machine, previous)) ??
            endpoints.find(
                ({ name, address }) =>
                    address === host.address &&
                    ((host.role !== "load-balancer" && isNewNode(name)) || changing.some((one) => one.name === name)),
            );
        return successor ? [{ leaving: host.name, successor: successor.name }] : [];
    });
}

/** What other hosts came from, too, such as a bastion, is not the machine of this one. */
function changesMachineOf({ name }: PreviousHost, machine: MachineFacts, { machines }: PreviousCluster): boolean {
    const record = machines.get(name);
    const others = [...machines.values()].filter((other) => other !== record);
    if (record?.sources) {
        const own = record.sources.filter((source) => !others.some(({ sources }) => sources?.includes(source)));
        return own.some((source) => machine.changedSources?.includes(source));
    }
    // The records of version 0.4.0 have only one digest of all those resources.
    const isOwn = record?.resources !== undefined && !others.some(({ resources }) => resources === record.resources);
    return isOwn && record.resources === machine.resourcesBefore && hasChangedResources(machine);
}
