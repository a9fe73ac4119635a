import { recoveredNames } from "../../components/pki/recovered";
import { adoptionType, clusterType, externalEtcdType, pkiType } from "../../components/pulumi/clusterTypes";
import { clusterStepResource, type Kind, kindOf } from "../../components/pulumi/resourceNames";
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
export function changesElsewhere(node: string, parts: Part[], plan: Plan): ChangesElsewhere {
    const cluster = clusterOf(node, plan);
    const resourcesOf = (type: string): PlannedResource[] =>
        parts.find((part) => part.type === type)?.resources.filter(({ name }) => clusterOf(name, plan) === cluster) ??
        [];
    const own = (type: string, kind: Kind): PlannedResource | undefined =>
        resourcesOf(type).find(({ name }) => kindOf(name, node, [kind]));
    const pki = resourcesOf(pkiType);
    return {
        rotation: phaseOf({ resources: pki }) !== undefined,
        renewal: pki.some((one) => isRenewalClock(one) && !isKept(one)),
        encryption: resourcesOf(clusterType).some((one) => one.name.endsWith("-encryption") && runsAnotherCommand(one)),
        init: cluster !== undefined && node === initializingNode(cluster, plan),
        adoption: own(adoptionType, "inspect")?.operation === "create",
        etcdMembers: Boolean(own(externalEtcdType, "etcd-endpoints")?.changed.length),
    };
}

/** Returns the cluster with which this name of a host or a resource begins. */
export function clusterOf(name: string, { clusters }: Plan): string | undefined {
    return clusters
        .filter((cluster) => name.startsWith(`${cluster}-`))
        .sort((one, other) => other.length - one.length)[0];
}

/** A recovered cluster gets the same step, which finds that it is done. */
function initializingNode(cluster: string, { resources }: Plan): string | undefined {
    const named = (name: string): PlannedResource | undefined => resources.find((one) => one.name === name);
    const isNew = (name: string): boolean => named(name)?.operation === "create";
    const initializes =
        isNew(clusterStepResource(cluster, "first-master-found")) && !isNew(recoveredNames(cluster).done);
    const host = initializes ? named(`${cluster}-init-host`)?.initHost : undefined;
    return host && `${cluster}-${host}`;
}

export function runsAnotherCommand({ operation, changed }: PlannedResource): boolean {
    return operation === "create" || changed.includes("command");
}
