import type { ClusterPlan } from "../../config/clusterPlan";

/** The administrators' group. Each generation has a different one: a binding without it revokes the kubeconfig. */
export function administratorsGroup({ pki }: ClusterPlan): string {
    return `kubeadm-ha:administrators-${pki.administrator}`;
}

/** The groups of `oidc[].adminGroups`, as the API servers name them. */
export function oidcAdministrators({ oidc = [] }: ClusterPlan): string[] {
    return oidc.flatMap(({ prefix, adminGroups }) => adminGroups.map((group) => `${prefix}${group}`));
}

/**
 * RBAC rules (https://kubernetes.io/docs/reference/access-authn-authz/rbac/).
 * @param administrators the first subject of its binding, where hosts read it
 * @param others further administrators. They share that binding, so applying it also removes former ones, and a restore of
 * etcd does not bring them back.
 */
export function accessRules(administrators: string, others: string[] = []): object[] {
    const nodes = "kubeadm-ha:leaving-nodes";
    return [
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRole",
            metadata: { name: nodes },
            rules: [
                // Only its own Node: the admission plugin NodeRestriction refuses others.
                { apiGroups: [""], resources: ["nodes"], verbs: ["delete"] },
                // `kubectl drain` checks whether the DaemonSet of a pod exists.
                { apiGroups: ["apps"], resources: ["daemonsets"], verbs: ["get"] },
            ],
        },
        binding(nodes, nodes, "system:nodes"),
        binding("kubeadm-ha:administrators", "cluster-admin", administrators, ...others),
    ];
}

function binding(name: string, role: string, ...groups: string[]): object {
    const apiGroup = "rbac.authorization.k8s.io";
    return {
        apiVersion: `${apiGroup}/v1`,
        kind: "ClusterRoleBinding",
        metadata: { name },
        roleRef: { apiGroup, kind: "ClusterRole", name: role },
        subjects: groups.map((group) => ({ apiGroup, kind: "Group", name: group })),
    };
}
