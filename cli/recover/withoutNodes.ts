import { clusterType, loadBalancerType, pkiType } from "../../components/pulumi/clusterTypes";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { stepTypes } from "../../components/pulumi/pluginTypes";

/** The fields that are read or changed here of a resource in the JSON of `pulumi stack export`. */
interface Resource {
    urn: string;
    type: string;
    parent?: string;
    dependencies?: string[];
    propertyDependencies?: Record<string, string[]>;
    deletedWith?: string;
}

/** Endings of the names of a node's steps that are not in a component. */
const stepsOfNode = [
    "-host",
    "-node",
    "-hold",
    "-leave-hold",
    "-join",
    "-drain",
    "-drain-hold",
    "-store-snapshots",
    "-store-snapshots-hold",
];

/**
 * Returns a stack's state in which these nodes have been neither prepared nor joined, and are no load balancers. The next
 * `pulumi up` prepares and joins those that are in the configuration, and runs nothing on the others.
 * @param exported JSON of `pulumi stack export`
 * @param names of masters, workers and members of an external etcd in the configuration
 * @returns JSON for `pulumi stack import`
 */
export function withoutNodes(exported: string, cluster: string, names: string[]): string {
    const nodes = names.map((name) => `${cluster}-${name}`);
    const isOf = (urn: string, ends: string[]) =>
        nodes.some((node) => ends.some((end) => urn.endsWith(`::${node}${end}`)));
    return without(exported, cluster, ({ urn, type, parent = "" }, parentType) => {
        if (isLabelOf(urn, cluster, names)) {
            return true;
        }
        switch (stepTypes.includes(type) ? parentType : undefined) {
            case masterType:
            case workerType:
            case etcdMemberType:
                return isOf(parent, [""]);
            case loadBalancerType:
                return isOf(parent, ["-lb"]);
            default: // before version 0.3.0, most workers have no component
                // Restored data may have to be encrypted again.
                if (urn.endsWith(`::${cluster}-encryption`)) {
                    return true;
                }
                return stepTypes.includes(type) && isOf(urn, stepsOfNode);
        }
    });
}

/**
 * Returns a stack's state in which the cluster was never created, except for its PKI, its id and its settings. The next
 * `pulumi up` creates it on the hosts in the configuration.
 */
export function withoutCluster(exported: string, cluster: string): string {
    const records = [`::${cluster}-init-host`, `::${cluster}-etcd-init-host`];
    return without(
        exported,
        cluster,
        ({ urn, type }) =>
            urn.includes(`::${cluster}-`) &&
            !urn.includes(`${pkiType}$`) &&
            (stepTypes.includes(type) ||
                type.startsWith("kubernetes:") ||
                records.some((record) => urn.endsWith(record))),
    );
}

/**
 * Returns a stack's state in which the cluster has an external etcd and workers, but no control plane. The next `pulumi up`
 * runs `kubeadm init` on a master in the configuration, with the data in etcd.
 * @param masters names of the lost masters
 */
export function withoutControlPlane(exported: string, cluster: string, masters: string[]): string {
    const initialized = [`::${cluster}-init-host`, `::${cluster}-first-master-found`];
    return without(
        exported,
        cluster,
        ({ urn, type }, parentType = "") =>
            (stepTypes.includes(type) && [masterType, loadBalancerType].includes(parentType)) ||
            initialized.some((one) => urn.endsWith(one)) ||
            isLabelOf(urn, cluster, masters),
    );
}

/** Checks for the labels of a Node. Without the node's join, their deletion would create the Node again. */
function isLabelOf(urn: string, cluster: string, names: string[]): boolean {
    return names.some((name) => urn.endsWith(`::${cluster}-addons-${name}-labels`));
}

/** Removes resources below a cluster's component from a state, and all references to them. */
function without(
    exported: string,
    cluster: string,
    isDropped: (resource: Resource, parentType?: string) => boolean,
): string {
    const state = JSON.parse(exported) as { deployment: { resources: Resource[] } };
    const { resources } = state.deployment;
    const byUrn = new Map(resources.map((one) => [one.urn, one]));
    const isInCluster = ({ parent = "" }: Resource): boolean => {
        const above = byUrn.get(parent);
        return above !== undefined && (above.type === clusterType ? nameInUrn(parent) === cluster : isInCluster(above));
    };
    const dropped = new Set(
        resources
            .filter((one) => isInCluster(one) && isDropped(one, byUrn.get(one.parent ?? "")?.type))
            .map(({ urn }) => urn),
    );
    const left = (urns: string[]) => urns.filter((urn) => !dropped.has(urn));
    state.deployment.resources = resources
        .filter(({ urn }) => !dropped.has(urn))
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
