import * as pulumi from "@pulumi/pulumi";
import { fingerprint, type HostKey, parseHostKey } from "../../config/schema/hostKey";
import { type SshEndpoint, sshEndpoints } from "../../config/ssh/sshEndpoint";
import { shortDigest } from "../hostFiles/shortDigest";
import { Machine } from "../machines/machine";
import { addressDigest, type MachineFacts, needsNewHostKey, notKnown } from "../machines/machineRecord";
import { resourceDigests } from "../machines/resourceDigests";
import { throwWithFixedMessage } from "../pulumi/fixedMessage";
import type { ResourceOutputs } from "../pulumi/lastOutputs";
import type { Connection } from "../ssh/connection";
import { bootSeconds, mayConnect, shownHostKey } from "../ssh/firstContact";
import type { ClusterInputs } from "./clusterInputs";
import type { PreviousCluster } from "./previousCluster";
import type { CheckedState } from "./stateCheck";

/** Compares each machine with the state. */
export function readMachines(
    inputs: ClusterInputs,
    previous: PreviousCluster,
    state: ResourceOutputs,
): Promise<MachineFacts[]> {
    const endpoints = sshEndpoints(inputs.plan);
    return Promise.all(
        hostsWithMachines(inputs).map(async ({ name, role, instance }) => ({
            name,
            role,
            instance: instance && instance !== notKnown ? shortDigest(instance) : instance,
            address: addressDigest(endpoints.get(name) as SshEndpoint),
            ...(await resourceDigests(inputs.sources.get(name) ?? [], state)),
            former: previous.machines.get(name),
            isPrepared: previous.hosts.has(name),
            isInUse: (role === "load-balancer" ? previous.hosts : previous.joined).has(name),
        })),
    );
}

/** By the name of the host. */
export function createMachines(
    inputs: ClusterInputs,
    checked: Promise<CheckedState>,
    cluster: pulumi.Resource,
): Map<string, Machine> {
    const { access } = inputs;
    access.firstUse.readFrom(async (owner, to) => recordedKey(owner, await checked) ?? readKey(owner, to, cluster));
    return new Map(
        hostsWithMachines(inputs).map(({ name }, index) => {
            const facts = checked.then(({ machines }) => machines[index]);
            return [name, new Machine(inputs.name, name, facts, access)];
        }),
    );
}

function hostsWithMachines({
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

function recordedKey(owner: string, { machines, previous }: CheckedState): string | undefined {
    if (machines.some((machine) => machine.name === owner && needsNewHostKey(machine))) {
        return undefined;
    }
    return [...previous.machines.values()].find(({ hostKeys }) => hostKeys?.[owner])?.hostKeys?.[owner];
}

async function readKey(owner: string, to: Connection, cluster: pulumi.Resource): Promise<string | undefined> {
    if (!mayConnect()) {
        // Mocks outside a preview need a value. No host has this one.
        return pulumi.runtime.isDryRun() ? undefined : notKnown;
    }
    const key = await shownHostKey(to, bootSeconds, cluster).catch(({ message }: Error) =>
        throwWithFixedMessage(
            new pulumi.RunError(
                `The host key of ${owner} at ${to.host} cannot be read: ${message}. Check that its sshd runs and can be reached, or set its hostKey. Then run 'pulumi up' again.`,
            ),
        ),
    );
    pulumi.log.info(
        `Trusts the host key of ${owner} from now on: ${fingerprint(parseHostKey(key) as HostKey)}`,
        cluster,
    );
    return key;
}
