/**
 * Every step that is a resource. A step runs scripts of hosts/steps on one host, and `Host.register` turns its row into
 * the resource. The keys are the ends of the resources' names, and so part of URNs: never change them.
 */

export type Role = "master" | "worker" | "etcd" | "load-balancer";

export interface Step {
    /** The hosts that run it, and so need its scripts. */
    on: readonly Role[];
    /**
     * Script that runs when the resource is created. Without `update`, the step runs once. Default: `update` if the host has joined, or
     * for a step of the cluster if that is initialized. A resource that is replaced, or that the state has lost, may have a pending change.
     */
    create?: string;
    /** Script that runs whenever the step's arguments or files change. */
    update?: string;
    /** Script that the program runs when the step is no longer configured. Such a step has a record (components/state/hostRecord.ts). */
    undo?: string;
    /** Script that the state stores, and that runs when the resource is deleted. It must change nothing. */
    delete?: string;
    /** It brings the scripts for all later steps. */
    deliversScripts?: boolean;
    /** Afterwards the host is a member. An update only checks that it still is. */
    joins?: boolean;
    /** It takes the host that it is named after out of the cluster. */
    removesHost?: boolean;
    /** Its parent is the cluster or the external etcd, and not the component of its host. */
    outsideComponent?: boolean;
    /** What follows the key in the name, if a host has several: "rejoin-2", "peer-192.0.2.8". */
    suffix?: "number" | "address";
    /** The step whose place it takes, and whose name its resource has. */
    insteadOf?: string;
}

const masters = ["master"] as const;
const workers = ["worker"] as const;
const nodes = ["master", "worker"] as const;
const etcd = ["etcd"] as const;
const balancers = ["load-balancer"] as const;

/** Their resources are called CLUSTER-HOST-KEY. */
export const hostSteps = {
    // A node's life.

    /** Installs containerd, kubelet and kubeadm. */
    host: { on: nodes, create: "prepare", update: "prepare", deliversScripts: true },
    /** Puts the next version beside the running one. */
    stage: { on: masters, update: "stage" },
    /** Gives a running node the configured version, settings and certificates. */
    node: { on: nodes, update: "maintain" },
    /** Runs `kubeadm join`. */
    join: { on: nodes, create: "join", joins: true },
    /** Fails if `reset: true` has wiped a host whose join is in the state. */
    "check-join": { on: [...nodes, ...etcd], create: "check-join", update: "check-join" },
    /** For `drained: true`. A drain that fails cordons the node, too. */
    drain: { on: nodes, create: "drain", update: "drain", undo: "uncordon" },

    // Lost hosts and new disks. Another host runs `forget`.

    /** These four have a number only if the host has returned after an earlier loss. */
    forget: { on: masters, create: "forget", removesHost: true, suffix: "number" },
    "forget-etcd": { on: etcd, create: "forget-etcd", insteadOf: "forget", suffix: "number" },
    /** A revoked host may have been removed as a lost one. The other name makes the script run again. */
    revoke: { on: masters, create: "forget", removesHost: true, suffix: "number" },
    "revoke-again": { on: masters, create: "forget", suffix: "number" },
    /** Asks a changed machine whether it still has its disk. Such a machine may lack the scripts, so it needs none. */
    "check-machine": { on: [...nodes, ...etcd] },
    /** These two run once for each new disk. */
    "forget-former": { on: masters, create: "forget", suffix: "number" },
    rejoin: { on: workers, create: "join", suffix: "number" },

    // etcd.

    prepare: { on: etcd, create: "prepare", update: "prepare", deliversScripts: true },
    "maintain-etcd": { on: etcd, create: "maintain-etcd", update: "maintain-etcd" },
    "join-etcd": { on: etcd, create: "join-etcd", joins: true },
    /** Fails if a master cannot use an etcd on other hosts. */
    "check-etcd": { on: masters, create: "check-etcd", update: "check-etcd" },
    /** Tells an API server the members of an external etcd. */
    "etcd-endpoints": { on: masters, create: "etcd-endpoints", update: "etcd-endpoints", outsideComponent: true },
    "store-snapshots": {
        on: [...masters, ...etcd],
        create: "store-snapshots",
        update: "store-snapshots",
        undo: "forget-snapshot-store",
        outsideComponent: true,
    },

    // Load balancers.

    "install-load-balancer": {
        on: balancers,
        create: "install-load-balancer",
        update: "install-load-balancer",
        deliversScripts: true,
    },
    /** Forwards to the master that initializes. Once masters have joined, the host ignores it. */
    "first-back-end": { on: balancers, create: "first-back-end", update: "first-back-end" },
    /** Checks, before anything changes, whether the hosts that leave can do so. */
    departures: { on: balancers, create: "departures", update: "departures" },
    /** Forwards to all masters, and the ports of `forward` to their nodes. */
    "back-ends": { on: balancers, create: "back-ends", update: "back-ends" },
    /** Accepts the VRRP packets of another load balancer. */
    peer: { on: balancers, create: "add-peer", update: "add-peer", undo: "remove-peer", suffix: "address" },
    "virtual-ip": {
        on: balancers,
        create: "virtual-ip",
        update: "virtual-ip",
        undo: "leave-virtual-ip",
        suffix: "address",
    },

    // A host's turn in a round of maintenance. A reboot ends the connection, so `patch` requests it, and `resume` logs in again.

    patch: { on: [...nodes, ...etcd, ...balancers], create: "patch", update: "patch" },
    resume: { on: [...nodes, ...etcd, ...balancers], create: "resume", update: "resume" },

    // Adoption.

    /** Fails if something prevents the adoption. */
    inspect: { on: masters, create: "inspect", deliversScripts: true },
    /** Upgrades containerd 1.x. */
    containerd: { on: nodes, create: "maintain" },
} as const satisfies Record<string, Step>;

/** These change the whole cluster, from one host. They outlive that host, so their resources are called CLUSTER-KEY. */
export const clusterSteps = {
    /** Runs `kubeadm init`. */
    "first-master-found": { on: masters, create: "found" },
    /** With the same name, no later configuration initializes a cluster that exists. */
    adopt: { on: masters, create: "adopt", insteadOf: "first-master-found" },
    /** Starts the first member of an external etcd. */
    "etcd-found": { on: etcd, create: "found-etcd" },
    "pki-source-read": { on: masters, create: "read-pki" },
    access: { on: masters, create: "grant-access", update: "grant-access" },
    /** Gives new `oidc[].adminGroups` their rights. */
    "admin-groups": { on: masters, create: "grant-access", update: "grant-access" },
    /** Gives the logins of `users` their rights. `access` takes those of former ones away. */
    "user-bindings": { on: masters, create: "grant-users", update: "grant-users" },
    /** Updates CoreDNS and kube-proxy. */
    "kubeadm-addons": { on: masters, update: "follow-addons" },
    "pki-spread-trust": { on: masters, create: "spread-trust", update: "spread-trust" },
    encryption: { on: masters, create: "encrypt-again", update: "encrypt-again" },
    "deletion-guard": { on: masters, delete: "refuse-deletion" },
} as const satisfies Record<string, Step>;

export type HostStepName = keyof typeof hostSteps;
export type UndoneStepName = {
    [Name in HostStepName]: (typeof hostSteps)[Name] extends { undo: string } ? Name : never;
}[HostStepName];
export type ClusterStepName = keyof typeof clusterSteps;
export type StepName = HostStepName | ClusterStepName;

export const steps: Record<StepName, Step> = { ...hostSteps, ...clusterSteps };

export function hostStepsWhere(matches: (step: Step) => boolean | undefined): HostStepName[] {
    return (Object.keys(hostSteps) as HostStepName[]).filter((name) => matches(steps[name]));
}

/** The scripts that the steps run on hosts of this role. */
export function scriptsOn(role: Role): string[] {
    const own = Object.values(steps).filter(({ on }) => on.includes(role));
    return [...new Set(own.flatMap((step) => [step.create, step.update, step.delete].flatMap((one) => one ?? [])))];
}

/** Reads a step's arguments back from the `update` that a state or a plan has for its resource. */
export function storedArguments(name: StepName, update: string | undefined): string[] {
    return update?.split(`/step ${steps[name].update} `)[1]?.split(" ") ?? [];
}
