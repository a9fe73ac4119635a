import type { Role } from "../hostFiles/hostSettings";
import { shortDigest } from "../hostFiles/shortDigest";

/** Stands for an `instance`, a `providerId` or a resource's ID in a preview. */
export const notKnown = "not-known-yet";

/** What the state keeps about a host's machine. It is saved before any step, so a run that stops forgets nothing. */
export interface MachineRecord {
    /** Digest of the setting `instance`, or `notKnown`. */
    instance?: string;
    /** Digest of the outputs of the resources that the host comes from. */
    resources?: string;
    /** Those resources: TYPE::NAME. */
    sources?: string[];
    /** Digest of host:port. */
    address?: string;
    /** Number of times that the instance or the outputs have changed. */
    changes: number;
    /** Number of times that the host was set up again. */
    rebuilds: number;
    /** Those of the host and its bastions that were trusted on first use (components/ssh/firstUse.ts). */
    hostKeys?: Record<string, string>;
}

/** A machine in this run, and what the state has of its host. */
export interface MachineFacts extends Pick<MachineRecord, "instance" | "resources" | "sources" | "address"> {
    name: string;
    role: Role;
    former?: MachineRecord;
    /** Digest of the outputs that the same resources had before this run. */
    resourcesBefore?: string;
    /** Those of its sources that existed before this run, with other outputs. */
    changedSources?: string[];
    /** Those of its sources that stand for its machine, unlike a bastion. */
    ownSources?: string[];
    /** The ID of each source, or `notKnown`. */
    ids?: Record<string, string>;
    /** Those of its own sources, as the last run has recorded them for a master or etcd host. */
    formerIds?: Record<string, string>;
    isPrepared: boolean;
    /** Whether the host has joined, or is set up as a load balancer. */
    isInUse: boolean;
}

export function hasNewInstance({ instance, former }: MachineFacts): boolean {
    return instance === notKnown || (instance !== undefined && instance !== (former?.instance ?? instance));
}

/** Whether the host key that was trusted on first use belongs to another machine: a former one, or one at a mistyped address. */
export function needsNewHostKey(machine: MachineFacts): boolean {
    return hasNewInstance(machine) || hasMoved(machine);
}

/** Whether a host that is not set up has got another address. */
export function hasMoved({
    isPrepared,
    address,
    former,
}: Pick<MachineFacts, "isPrepared" | "address" | "former">): boolean {
    return !isPrepared && former !== undefined && address !== former.address;
}

export function addressDigest({ host, port }: { host: string; port?: number }): string {
    return shortDigest(`${host} ${port}`);
}

/** A resource that was only renamed has no outputs in the state, but the recorded digest. */
export function hasChangedResources({ resources, resourcesBefore, former }: MachineFacts): boolean {
    return resources !== resourcesBefore && resources !== former?.resources;
}

/** Whether the machine is new or has changed, so that it may still boot. */
export function isBooting(machine: MachineFacts): boolean {
    return !machine.isPrepared || nextRecord(machine).changes !== (machine.former?.changes ?? 0);
}

export function nextRecord(machine: MachineFacts): MachineRecord {
    const { instance, resources, sources, address, former, resourcesBefore } = machine;
    const hasChanged = hasNewInstance(machine) || resources !== (former?.resources ?? resourcesBefore);
    return {
        ...(instance && { instance }),
        ...(resources && { resources, sources }),
        address,
        changes: (former?.changes ?? 0) + Number(hasChanged || instance !== former?.instance),
        rebuilds: machine.isPrepared
            ? rebuildsOf(machine, instance && former?.instance ? hasNewInstance(machine) : hasChanged)
            : 0,
    };
}

function rebuildsOf(machine: MachineFacts, hasChanged: boolean): number {
    const before = machine.former?.rebuilds ?? 0;
    switch (machine.role) {
        case "load-balancer": // it has no data, and its steps do no harm on an intact disk
            return before + Number(hasChanged);
        case "worker": // without `instance`, a replacement that was refused is taken back
            return machine.instance ? before + Number(hasNewInstance(machine)) : 0;
        default: // a new join would hide the loss of data
            return before + Number(hasChanged && !machine.isInUse);
    }
}
