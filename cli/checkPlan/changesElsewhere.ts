import { adoptionType, clusterType, externalEtcdType, pkiType } from "../../components/pulumi/clusterTypes";
import { type Kind, kindOf } from "../../components/pulumi/resourceNames";
import { isKept } from "./nodeFate";
import { isRenewalClock, type Part } from "./part";
import type { Plan, PlannedResource } from "./plan";
import { phaseOf } from "./rotation";

/** What happens to a host although its own resources do not show it: keys are secrets, and some steps are in other parts. */
export type ChangesElsewhere = Record<
    "rotation" | "renewal" | "encryption" | "init" | "adoption" | "etcdMembers",
    boolean
>;

/** @param node CLUSTER-HOST */
export function changesElsewhere(node: string, parts: Part[], { summaries }: Plan): ChangesElsewhere {
    const longestFirst = summaries.map(({ cluster }) => cluster).sort((one, other) => other.length - one.length);
    const clusterOf = (name: string): string | undefined =>
        longestFirst.find((cluster) => name.startsWith(`${cluster}-`));
    const resourcesOf = (type: string): PlannedResource[] =>
        parts.find((part) => part.type === type)?.resources.filter(({ name }) => clusterOf(name) === clusterOf(node)) ??
        [];
    const own = (type: string, kind: Kind): PlannedResource | undefined =>
        resourcesOf(type).find(({ name }) => kindOf(name, node, [kind]));
    const pki = resourcesOf(pkiType);
    return {
        rotation: phaseOf({ resources: pki }) !== undefined,
        renewal: pki.some((one) => isRenewalClock(one) && !isKept(one)),
        encryption: resourcesOf(clusterType).some((one) => one.name.endsWith("-encryption") && runsAnotherCommand(one)),
        init: summaries.some(({ cluster, text }) => node === `${cluster}-${/(\S+) runs kubeadm init/.exec(text)?.[1]}`),
        adoption: own(adoptionType, "inspect")?.operation === "create",
        etcdMembers: Boolean(own(externalEtcdType, "etcd-endpoints")?.changed.length),
    };
}

export function runsAnotherCommand({ operation, changed }: PlannedResource): boolean {
    return operation === "create" || changed.includes("command");
}
