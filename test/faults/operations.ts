import type { FileMatcher } from "./leftovers";
import type { HostRole } from "./point";

/** Nodes and settings of a cluster for the fault tests. The load balancer and the worker are always the same. */
export interface ClusterState {
    masters: string[];
    /** Setting of the load balancer that can change. */
    idleTimeoutHours: number;
    /** Whether API servers and kubelets have changed settings. Default: no. */
    settings?: boolean;
    /** Whether the cluster has the previous Kubernetes version. Default: no. */
    earlier?: boolean;
}

export const spareMasters = ["m1", "m2", "m3", "m4"];
export const worker = "w1";
export const loadBalancer = "lb";

/** Change that a user makes with one `pulumi up`. */
export interface Operation {
    name: string;
    /** Whether the operation can start from this state. Undefined: hosts without a cluster. */
    fits(state: ClusterState | undefined): boolean;
    /** State from which the operation can start. */
    start: ClusterState | undefined;
    /** State after the operation. */
    target(state: ClusterState | undefined): ClusterState;
    /** Files that a new cluster lacks, and that stay after this operation. Default: none. */
    adds?: FileMatcher;
}

const ofMaintain: FileMatcher = (host, file) =>
    file === (host === worker ? "/etc/kubeadm-ha/certificates-until" : "/var/lib/kubeadm-ha/settings-applied");
const ofUpgrade = /^\/var\/lib\/kubeadm-ha\/(last-upgrade|snapshots\/before-[\d.]+\.(conf|db))$/;
// Also those of a repeated upgrade, and from its end.
const ofTimer = /^\/var\/lib\/kubeadm-ha\/snapshots\/(before-[\d.]+-)?[\dT-]+Z\.(conf|db)$/;
// After a kill or a full disk, a step cannot tell its own changes from edits by hand, so it keeps copies (edits.sh).
const ofPossibleEdit = /^\/var\/lib\/kubeadm-ha\/settings-edited\/.*\.[\da-f]{8}$/;

const three = { masters: ["m1", "m2", "m3"], idleTimeoutHours: 24 };
const one = { masters: ["m2"], idleTimeoutHours: 24 };
const earlier = { ...three, earlier: true };
const hasThree = (state: ClusterState | undefined) => state?.masters.length === 3 && !state.earlier;

/** Sorted so that each operation starts from the state that the previous one leaves. */
export const operations: Operation[] = [
    {
        name: "create",
        fits: (state) => state === undefined,
        start: undefined,
        target: () => ({ masters: ["m1"], idleTimeoutHours: 24 }),
    },
    {
        name: "grow",
        fits: (state) => state?.masters.length === 1,
        start: one,
        target: (state = one) => ({
            ...state,
            masters: [...state.masters, ...spareOf(state).slice(0, 2)].sort(),
        }),
    },
    {
        name: "replace",
        fits: hasThree,
        start: three,
        target: (state = three) => ({
            ...state,
            masters: [...state.masters.slice(1), spareOf(state)[0]].sort(),
        }),
    },
    {
        name: "change load balancer",
        fits: hasThree,
        start: three,
        target: (state = three) => ({ ...state, idleTimeoutHours: state.idleTimeoutHours === 24 ? 48 : 24 }),
    },
    {
        name: "change settings",
        fits: hasThree,
        start: three,
        target: (state = three) => ({ ...state, settings: !state.settings }),
        adds: ofMaintain,
    },
    {
        name: "shrink",
        fits: hasThree,
        start: three,
        target: (state = three) => ({ ...state, masters: [state.masters[1]] }),
    },
    {
        name: "upgrade",
        fits: (state) => state?.earlier === true,
        start: earlier,
        target: (state = earlier) => ({ ...state, earlier: false }),
        adds: (host, file) => ofMaintain(host, file) || ofUpgrade.test(file),
    },
];

/**
 * Matches the files that only other operations, the snapshot timer or an interruption add. Tests share a cluster, so
 * those may have happened before, or not. A host that leaves must lose these files.
 */
export function dependsOnHistory(operation: Operation, from: ClusterState | undefined): FileMatcher {
    const { masters } = operation.target(from);
    const staying = from ? [worker, ...masters.filter((name) => from.masters.includes(name))] : [];
    const ofOthers: FileMatcher = (host, file) =>
        !operation.adds?.(host, file) && operations.some(({ adds }) => adds?.(host, file));
    return (host, file) =>
        (staying.includes(host) && ofOthers(host, file)) ||
        (masters.includes(host) && ofTimer.test(file)) ||
        ([...masters, worker, loadBalancer].includes(host) && ofPossibleEdit.test(file));
}

/** Masters that the cluster does not use. */
function spareOf(state: ClusterState): string[] {
    return spareMasters.filter((name) => !state.masters.includes(name));
}

/** Assigns a role to each host for a change from one state to another. */
export function rolesOf(from: ClusterState | undefined, to: ClusterState): Record<HostRole, string[]> {
    const before = from?.masters ?? [];
    const staying = to.masters.filter((name) => before.includes(name));
    // If masters change one after another, the first one runs additional commands.
    const inTurn = from?.earlier !== to.earlier || from?.settings !== to.settings;
    return {
        joining: to.masters.filter((name) => !before.includes(name)),
        leaving: before.filter((name) => !to.masters.includes(name)),
        staying: inTurn ? staying.slice(0, 1) : staying,
        "in a later turn": inTurn ? staying.slice(1) : [],
        worker: [worker],
        "load balancer": [loadBalancer],
    };
}
