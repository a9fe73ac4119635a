import { type SshEndpoint, sshEndpoints } from "../../../config/ssh/sshEndpoint";
import { shortDigest } from "../../hostFiles/shortDigest";
import { addressDigest, type MachineFacts, notKnown } from "../../machines/machineRecord";
import { resourceDigests } from "../../machines/resourceDigests";
import type { ClusterInputs } from "../clusterInputs";

/** Compares each machine with the state. */
export function readMachines(inputs: ClusterInputs): Promise<MachineFacts[]> {
    const { previous, state } = inputs;
    const endpoints = sshEndpoints(inputs.plan);
    return Promise.all(
        hostsWithMachines(inputs).map(async ({ name, role, instance }) => ({
            name,
            role,
            instance: instance && instance !== notKnown ? shortDigest(instance) : instance,
            address: addressDigest(endpoints.get(name) as SshEndpoint),
            ...(await resourceDigests(inputs.sources.get(name) ?? [], inputs.ownSources.get(name) ?? [], state)),
            former: previous.machines.get(name),
            formerIds: previous.machineIds.get(name),
            isPrepared: previous.hosts.has(name),
            isInUse: (role === "load-balancer" ? previous.hosts : previous.joined).has(name),
        })),
    );
}

export function hostsWithMachines({
    plan,
    sources,
    access,
}: ClusterInputs): Pick<MachineFacts, "name" | "role" | "instance">[] {
    const lists = [
        ["load-balancer", plan.loadBalancers],
        ["etcd", plan.etcdHosts],
        ["master", plan.masters],
        ["worker", plan.workers],
    ] as const;
    return lists
        .flatMap(([role, hosts]) => hosts.map(({ name, instance }) => ({ name, role, instance })))
        .filter(({ name, instance }) => instance || sources.get(name)?.length || access.firstUse.isUsedBy(name));
}
