import type { ClusterPlan } from "../../config/clusterPlan";
import { type DeliveredFile, listFile } from "./delivery";

/** The administrators' group. Each generation has a different one: a binding without it revokes the kubeconfig. */
export function administratorsGroup({ pki }: ClusterPlan): string {
    return `kubeadm-ha:administrators-${pki.administrator}`;
}

/** The groups of `oidc[].adminGroups`, as the API servers name them. */
export function oidcAdministrators({ oidc = [] }: ClusterPlan): string[] {
    return oidc.flatMap(({ prefix, adminGroups }) => adminGroups.map((group) => `${prefix}${group}`));
}

/** For hosts/steps/grant-access.sh: the rules, and the names of further administrators as JSON strings. */
export function accessFiles(plan: ClusterPlan): DeliveredFile[] {
    const list = { apiVersion: "v1", kind: "List", items: accessRules(administratorsGroup(plan)) };
    const groups = oidcAdministrators(plan).map((group) => JSON.stringify(group));
    return [
        { path: "/run/kubeadm-ha/access.json", mode: "0644", content: `${JSON.stringify(list, null, 2)}\n` },
        ...(groups.length > 0 ? [listFile("admin-groups", groups)] : []),
    ];
}

/**
 * RBAC rules (https://kubernetes.io/docs/reference/access-authn-authz/rbac/).
 * @param administrators the first subject of its binding, where hosts read it
 */
export function accessRules(administrators: string): object[] {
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
        binding({ name: nodes }, nodes, "system:nodes"),
        binding({ name: "kubeadm-ha:administrators" }, "cluster-admin", administrators),
    ];
}

interface BindingMetadata {
    name: string;
    /** Default: the whole cluster. */
    namespace?: string;
    labels?: Record<string, string>;
}

/** Binds a group to a ClusterRole. */
export function binding(metadata: BindingMetadata, role: string, group: string): object {
    const apiGroup = "rbac.authorization.k8s.io";
    return {
        apiVersion: `${apiGroup}/v1`,
        kind: metadata.namespace ? "RoleBinding" : "ClusterRoleBinding",
        metadata,
        roleRef: { apiGroup, kind: "ClusterRole", name: role },
        subjects: [{ apiGroup, kind: "Group", name: group }],
    };
}
