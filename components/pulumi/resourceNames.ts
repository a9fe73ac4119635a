import {
    type ClusterStepName,
    clusterSteps,
    type HostStepName,
    hostSteps,
    hostStepsWhere,
    type Step,
    type StepName,
    steps,
} from "./steps";

/** Resources of a host that are no steps: the records and the guard of its machine, and the records of its pause and its removals. */
const records = ["machine", "machine-ids", "machine-guard", "paused", "removals"] as const;

/** The resources of a host are called CLUSTER-HOST-KIND. */
export type Kind = HostStepName | "hold" | "leave-hold" | `${HostStepName}-hold` | (typeof records)[number];

/** Groups of kinds, for code that reads a state or a plan. */
export const kinds = {
    all: [...withHolds(hostStepsWhere(({ insteadOf }) => !insteadOf)), ...records],
    /** Every host has one of these. */
    first: hostStepsWhere(({ deliversScripts, update }) => deliversScripts && update !== undefined),
    /** A host has joined if it has one. */
    joins: hostStepsWhere(({ joins }) => joins),
    /** Deleting one takes a node or an etcd member out of the cluster, or wipes it. */
    membership: hostStepsWhere(({ on, joins, hold }) => joins || (hold !== undefined && !on.includes("load-balancer"))),
    /** Their deletes are the first that connect to a node or an etcd member that leaves. */
    leaving: withHolds(hostStepsWhere(({ hold }) => hold === "leave-hold")),
    /** Creating one lets another host remove this one. */
    removal: hostStepsWhere(({ removesHost }) => removesHost),
    /** Of a node or an etcd member, but not in its component. */
    outside: withHolds(hostStepsWhere(({ outsideComponent }) => outsideComponent)),
} satisfies Record<string, Kind[]>;

function withHolds(names: HostStepName[]): Kind[] {
    return [...new Set([...names, ...names.flatMap((name) => holdOf(name) ?? [])])];
}

function holdOf(name: HostStepName): Kind | undefined {
    const { delete: last, hold = `${name}-hold` as const } = steps[name];
    return last === undefined || hold === "none" ? undefined : hold;
}

/** The step of a kind. A hold has the options of its step. */
export function stepOfKind(kind: Kind): Step | undefined {
    const names = Object.keys(hostSteps) as HostStepName[];
    const name = names.find((one) => one === kind || holdOf(one) === kind);
    return name && steps[name];
}

/** In a node, a later one depends on the earlier ones. */
const orderInNode: Kind[] = ["host", "reset", "hold", "node", "leave-hold", "join"];

/** The place of a node's resource in the order of their dependencies. After the join come undos, other steps, and their holds. */
export function rankInNode(kind: Kind, name: string): number {
    if (orderInNode.includes(kind)) {
        return orderInNode.indexOf(kind);
    }
    return orderInNode.length + (name.endsWith(undoSuffix) ? 0 : kind.endsWith("-hold") ? 2 : 1);
}

/** Ends of the names of the resources that `runner: command` adds to a step (components/ssh/commandRunner.ts). */
export const attemptSuffix = "-attempt";
export const undoSuffix = "-undo";

/** Precedes the name of a step, in that of the record which shows whether `--exclude` matches it. No cluster has such a name. */
export const probePrefix = "unreachable::";

export function resourceName(cluster: string, host: string, kind: string): string {
    return `${cluster}-${host}-${kind}`;
}

export function clusterStepResource(cluster: string, name: ClusterStepName): string {
    return `${cluster}-${name}`;
}

/** The name of a step's resource, without that of the cluster: "m1-join", "access". */
export function stepResource(host: string, name: StepName, suffix?: string | number): string {
    const parts = [name in clusterSteps ? undefined : host, steps[name].insteadOf ?? name, suffix];
    return parts.filter((part) => part !== undefined).join("-");
}

/** The full name of the hold of a step that has a delete; undefined if it has none. @param resource full name of the step */
export function holdResource(cluster: string, host: string, resource: string, hold: Step["hold"]): string | undefined {
    if (hold === "none") {
        return undefined;
    }
    return hold ? resourceName(cluster, host, hold) : `${resource}-hold`;
}

const withSuffix = (kind: Step["suffix"]): string => hostStepsWhere(({ suffix }) => suffix === kind).join("|");
const withNumber = new RegExp(`^(${withSuffix("number")})-\\d+$`);
const withAddress = new RegExp(`^(${withSuffix("address")})-.+?(-hold)?$`);

/**
 * Returns the kind of a host's resource. An attempt or an undo has the kind of its step.
 * @param node CLUSTER-HOST. Both can have dashes, so the end of a name is not enough: "check-join" ends in "join"
 */
export function kindOf(name: string, node: string, among: readonly Kind[] = kinds.all): Kind | undefined {
    const found = name
        .slice(node.length + 1)
        .replace(new RegExp(`(${attemptSuffix}|${undoSuffix})$`), "")
        .replace(withNumber, "$1")
        .replace(withAddress, "$1$2");
    return name.startsWith(`${node}-`) ? among.find((kind) => kind === found) : undefined;
}
