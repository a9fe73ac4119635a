import { isRecord } from "../../components/cluster/storedRecords";
import { migratedState } from "../../components/migrations/resources";
import { clusterType, loadBalancerType, manifestType, pkiType } from "../../components/pulumi/clusterTypes";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { stashType, stepTypes } from "../../components/pulumi/pluginTypes";
import { clusterStepResource, kindOf, kinds } from "../../components/pulumi/resourceNames";
import { parseUrn } from "../../components/pulumi/urn";
import { existingRelease } from "./recoveredState";

/** The fields that are read or changed here of a resource in the JSON of `pulumi stack export`. */
interface Resource {
    urn: string;
    type: string;
    id?: string;
    parent?: string;
    dependencies?: string[];
    propertyDependencies?: Record<string, string[]>;
    deletedWith?: string;
}

/**
 * Returns a stack's state in which these nodes have been neither prepared nor joined, and are no load balancers. The next
 * `pulumi up` prepares and joins those that are in the configuration, and runs nothing on the others.
 * @param exported JSON of `pulumi stack export`
 * @param names of masters, workers and members of an external etcd in the configuration
 * @returns JSON for `pulumi stack import`
 */
export function withoutNodes(exported: string, cluster: string, names: string[]): string {
    // Restored data may have to be encrypted again.
    return without(
        exported,
        cluster,
        (one, parentType) =>
            nameInUrn(one.urn) === clusterStepResource(cluster, "encryption") ||
            isOfNodes(one, parentType, cluster, names),
    );
}

/**
 * Returns a stack's state in which the cluster was never created, except for its PKI, its id and its settings. The next
 * `pulumi up` creates it on the hosts in the configuration.
 * @param releases those of Helm that it is going to have from a snapshot: NAMESPACE/NAME
 */
export function withoutCluster(exported: string, cluster: string, releases: string[] = []): string {
    const records = [`${cluster}-init-host`, `${cluster}-etcd-init-host`];
    const returns = ({ type, id = "" }: Resource): boolean =>
        type === "kubernetes:helm.sh/v3:Release" && releases.includes(id);
    return without(
        exported,
        cluster,
        ({ urn, type, id }) =>
            !returns({ urn, type, id }) &&
            nameInUrn(urn).startsWith(`${cluster}-`) &&
            !parseUrn(urn).types.includes(pkiType) &&
            (stepTypes.includes(type) ||
                isRecord(urn) ||
                type.startsWith("kubernetes:") ||
                type === manifestType || // it records the Jobs that have run
                (type === stashType && urn.endsWith("-machine")) ||
                records.includes(nameInUrn(urn))),
        // The snapshot may have an older revision.
        (one) =>
            returns(one) ? { ...one, ...existingRelease(...(String(one.id).split("/") as [string, string])) } : one,
    );
}

/**
 * Returns a stack's state in which the cluster has an external etcd and workers, but no control plane. The next `pulumi up`
 * runs `kubeadm init` on a master in the configuration, with the data in etcd.
 * @param masters names of the lost masters
 */
export function withoutControlPlane(exported: string, cluster: string, masters: string[]): string {
    const initialized = [`${cluster}-init-host`, clusterStepResource(cluster, "first-master-found")];
    return without(
        exported,
        cluster,
        (one, parentType) =>
            ((stepTypes.includes(one.type) || isRecord(one.urn)) &&
                [masterType, loadBalancerType].includes(parentType)) ||
            initialized.includes(nameInUrn(one.urn)) ||
            isOfNodes(one, parentType, cluster, masters),
    );
}

/** Checks for the steps and records of these nodes, their machines, and their labels. Without the join, deleting those would create the Node again. */
function isOfNodes(
    { urn, type, parent = "" }: Resource,
    parentType: string,
    cluster: string,
    names: string[],
): boolean {
    return names.some((name) => {
        const node = `${cluster}-${name}`;
        if (!stepTypes.includes(type) && !isRecord(urn)) {
            return [`${cluster}-addons-${name}-labels`, `${node}-machine`].includes(nameInUrn(urn));
        }
        return [masterType, workerType, etcdMemberType, loadBalancerType].includes(parentType)
            ? nameInUrn(parent) === (parentType === loadBalancerType ? `${node}-lb` : node)
            : kindOf(nameInUrn(urn), node, kinds.outside);
    });
}

/** Removes resources below a cluster's component from a state, and all references to them. */
function without(
    exported: string,
    cluster: string,
    isDropped: (resource: Resource, parentType: string) => boolean,
    changed = (resource: Resource): Resource => resource,
): string {
    const state = JSON.parse(exported) as { deployment: { resources: Resource[] } };
    const { resources } = state.deployment;
    const present = migratedState(resources);
    const byUrn = new Map(present.map((one) => [one.urn, one]));
    const isInCluster = ({ parent = "" }: Resource): boolean => {
        const above = byUrn.get(parent);
        return above !== undefined && (above.type === clusterType ? nameInUrn(parent) === cluster : isInCluster(above));
    };
    const goes = (one: Resource): boolean =>
        isInCluster(one) && isDropped(one, byUrn.get(one.parent ?? "")?.type ?? "");
    const dropped = new Set(resources.filter((_, index) => goes(present[index])).map(({ urn }) => urn));
    // Without its join, the guard of a machine could never be deleted.
    for (const { urn, deletedWith = "" } of resources) {
        if (urn.endsWith("-machine-guard") && dropped.has(deletedWith)) {
            dropped.add(urn);
        }
    }
    const left = (urns: string[]) => urns.filter((urn) => !dropped.has(urn));
    state.deployment.resources = resources
        .filter(({ urn }) => !dropped.has(urn))
        .map((one) => (isInCluster(one) ? changed(one) : one))
        .map(({ dependencies, propertyDependencies, deletedWith, ...resource }) => ({
            ...resource,
            ...(dependencies && { dependencies: left(dependencies) }),
            ...(propertyDependencies && {
                propertyDependencies: Object.fromEntries(
                    Object.entries(propertyDependencies).map(([property, urns]) => [property, urns && left(urns)]),
                ),
            }),
            ...(deletedWith && !dropped.has(deletedWith) && { deletedWith }),
        }));
    return JSON.stringify(state);
}
