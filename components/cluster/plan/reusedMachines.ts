import type { ClusterPlan } from "../../../config/clusterPlan";
import { hostAndPortOf } from "../../../config/schema/formats";
import { sshEndpoints } from "../../../config/ssh/sshEndpoint";
import { hasNewInstance, type MachineFacts, type MachineRecord } from "../../machines/machineRecord";
import { wereOnlyOf } from "../../migrations/3-records";
import { leavingHosts, type PreviousCluster } from "../previousCluster";

/** Returns a sentence for each host whose machine would be changed, or become another node, before the host has left. */
export function reusedMachines(plan: ClusterPlan, previous: PreviousCluster, machines: MachineFacts[]): string[] {
    const endpoints = [...sshEndpoints(plan)].map(([name, { host, port }]) => ({
        name,
        address: hostAndPortOf(host, port),
    }));
    const changing = machines.filter((one) => hasNewInstance(one) || one.changedSources?.length);
    // A load balancer can share a host with a node, and a new name does it no harm.
    const isNewNode = (name: string): boolean =>
        !previous.joined.has(name) && !plan.loadBalancers.some((balancer) => balancer.name === name);
    const staying = endpoints.flatMap(({ name }) => (previous.hosts.has(name) && previous.machines.get(name)) || []);
    return leavingHosts(plan, previous).flatMap((host) => {
        const record = previous.machines.get(host.name);
        const byResource = changing.flatMap((machine) =>
            changedSourcesOf(record, machine, staying).map(
                (source) =>
                    `${machine.name} gets the resource ${source.replace(/^.*?::/, "")} of ${host.name}, which changes`,
            ),
        );
        const byAddress = endpoints
            .filter(({ address }) => address === host.address)
            .filter(
                ({ name }) =>
                    (host.role !== "load-balancer" && isNewNode(name)) || changing.some((one) => one.name === name),
            )
            .map(({ name }) => `${name} gets the address of ${host.name}`);
        return [...byResource, ...byAddress].slice(0, 1);
    });
}

/**
 * The resources of a leaving host that change for this machine.
 * @param staying what these come from, too, such as a bastion, is not the machine of the leaving host
 */
function changedSourcesOf(
    leaving: MachineRecord | undefined,
    machine: MachineFacts,
    staying: MachineRecord[],
): string[] {
    const changed = machine.changedSources ?? [];
    if (leaving?.sources) {
        return changed.filter(
            (source) => leaving.sources?.includes(source) && !staying.some(({ sources }) => sources?.includes(source)),
        );
    }
    return wereOnlyOf(machine.resourcesBefore, leaving, staying) ? changed : [];
}
