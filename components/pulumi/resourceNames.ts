import {
    type ClusterStepName,
    clusterSteps,
    type HostStepName,
    hostStepsWhere,
    type Step,
    type StepName,
    steps,
} from "./steps";

/** Resources of a host that are no steps: its record, the records and the guard of its machine, and the record of its pause. */
const records = ["record", "machine", "machine-ids", "machine-guard", "paused"] as const;

/** The resources of a host are called CLUSTER-HOST-KIND. */
export type Kind = HostStepName | (typeof records)[number];

/** Groups of kinds, for code that reads a state or a plan. */
export const kinds = {
    all: [...hostStepsWhere(({ insteadOf }) => !insteadOf), ...records],
    /** Every host has one of these. */
    first: hostStepsWhere(({ deliversScripts, update }) => deliversScripts && update !== undefined),
    /** A host has joined if it has one. */
    joins: hostStepsWhere(({ joins }) => joins),
    /** Creating one lets another host remove this one. */
    removal: hostStepsWhere(({ removesHost }) => removesHost),
    /** Of a node or an etcd member, but not in its component. */
    outside: hostStepsWhere(({ outsideComponent }) => outsideComponent),
} satisfies Record<string, Kind[]>;

/** Ends the name of the record of a chart's attempt, and of a step's in earlier formats. */
export const attemptSuffix = "-attempt";

/** Ends the name of a step's record. */
export const undoSuffix = "-undo";

/** Ends the name of the record with the kubeconfigs of `users`. */
export const kubeconfigsRecord = "user-kubeconfigs";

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

const withSuffix = (kind: Step["suffix"]): string => hostStepsWhere(({ suffix }) => suffix === kind).join("|");
const withNumber = new RegExp(`^(${withSuffix("number")})-\\d+$`);
const withAddress = new RegExp(`^(${withSuffix("address")})-.+$`);

/**
 * Returns the kind of a host's resource. An attempt or an undo has the kind of its step.
 * @param node CLUSTER-HOST. Both can have dashes, so the end of a name is not enough: "check-join" ends in "join"
 */
export function kindOf(name: string, node: string, among: readonly Kind[] = kinds.all): Kind | undefined {
    const found = name
        .slice(node.length + 1)
        .replace(new RegExp(`(${attemptSuffix}|${undoSuffix})$`), "")
        .replace(withNumber, "$1")
        .replace(withAddress, "$1");
    return name.startsWith(`${node}-`) ? among.find((kind) => kind === found) : undefined;
}
