import * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import { fingerprint, type HostKey, parseHostKey } from "../../../config/schema/hostKey";
import { sshEndpoints } from "../../../config/ssh/sshEndpoint";
import { Machine } from "../../machines/machine";
import { needsNewHostKey, notKnown } from "../../machines/machineRecord";
import type { Connection } from "../../ssh/connection";
import { bootSeconds, shownHostKey } from "../../ssh/firstContact";
import { isStandIn } from "../lateAddresses";
import type { PreviousCluster } from "../previousCluster";
import type { Findings, Run } from "../run";
import { hostsWithMachines } from "./machineFacts";

/** Returns the machines by the names of their hosts. The host keys that are trusted on first use come from their records. */
export function createMachines(run: Run): Map<string, Machine> {
    const { inputs, work } = run;
    const paused = new Set(pausedWorkers(run.plan).map(({ name }) => name));
    const isOnlyForPaused = (owner: string): boolean =>
        paused.size > 0 && inputs.access.firstUse.hostsBehind(owner).every((name) => paused.has(name));
    inputs.access.firstUse.readFrom((owner, to) =>
        run.afterChecks(
            async (checked) =>
                recordedKey(owner, checked, run.previous) ??
                (isOnlyForPaused(owner) ? undefined : readKey(owner, to, run)),
        ),
    );
    const endpoints = sshEndpoints(run.plan);
    return new Map(
        hostsWithMachines(inputs).map(({ name, role }, index) => {
            const facts = run.afterChecks(({ machines }) => machines[index]);
            const isGuarded = (role === "master" || role === "etcd") && inputs.sources.get(name)?.length;
            const guarded = isGuarded ? inputs.ownSources.get(name) : undefined;
            const exists = !isStandIn(endpoints.get(name)?.host, inputs.unknown);
            return [name, new Machine(inputs.name, name, facts, inputs.access, work, exists, guarded)];
        }),
    );
}

function recordedKey(owner: string, { machines }: Findings, previous: PreviousCluster): string | undefined {
    if (machines.some((machine) => machine.name === owner && needsNewHostKey(machine))) {
        return undefined;
    }
    return [...previous.machines.values()].find(({ hostKeys }) => hostKeys?.[owner])?.hostKeys?.[owner];
}

async function readKey(owner: string, to: Connection, { work, cluster, inputs }: Run): Promise<string | undefined> {
    if (!work.mayConnect || isStandIn(to.host, inputs.unknown)) {
        // Mocks outside a preview need a value. No host has this one.
        return pulumi.runtime.isDryRun() ? undefined : notKnown;
    }
    const key = await shownHostKey(to, bootSeconds, cluster).catch(({ message }: Error) => {
        throw new pulumi.RunError(
            `The host key of ${owner} at ${to.host} cannot be read: ${message}. Check that its sshd runs and can be reached, or set its hostKey. Then run 'pulumi up' again.`,
        );
    });
    pulumi.log.info(
        `Trusts the host key of ${owner} from now on: ${fingerprint(parseHostKey(key) as HostKey)}`,
        cluster,
    );
    return key;
}
