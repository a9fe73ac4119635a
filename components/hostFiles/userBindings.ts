import { createHash } from "node:crypto";
import type { UserConfig } from "../../config/schema/users";
import { type DeliveredFile, listFile } from "./delivery";

/** An entry of `users`, with the group that only its present kubeconfig has. */
export interface Login extends UserConfig {
    group: string;
    end?: string;
}

interface Binding {
    metadata: { name: string; namespace?: string; labels: Record<string, string> };
    [field: string]: unknown;
}

/** Hosts find the bindings by it (hosts/lib/control-plane/user-bindings.sh). */
const label = "kubeadm-ha/login";
/** The restore of a namespace would give a revoked login its rights again. */
const notInBackups = { "velero.io/exclude-from-backup": "true" };
const apiGroup = "rbac.authorization.k8s.io";

/** For hosts/steps/grant-access.sh, which deletes all other bindings of logins. */
export function keptBindingsFiles(logins: Login[]): DeliveredFile[] {
    const ids = logins.flatMap(bindingsOf).map(({ metadata }) => metadata.labels[label]);
    return ids.length > 0 ? [listFile("kept-bindings", ids)] : [];
}

/** For hosts/steps/grant-users.sh. */
export function userFiles(logins: Login[]): DeliveredFile[] {
    const list = { apiVersion: "v1", kind: "List", items: logins.flatMap(bindingsOf) };
    return [
        { path: "/run/kubeadm-ha/users.json", mode: "0644", content: `${JSON.stringify(list, null, 2)}\n` },
        listFile("roles", [...new Set(logins.map(({ role }) => role))]),
        listFile("namespaces", [...new Set(logins.flatMap(({ namespaces = [] }) => namespaces))]),
    ];
}

/** The role of a binding cannot change, so each content has its own name. */
function bindingsOf({ name, role, namespaces, group }: Login): Binding[] {
    return [...new Set(namespaces ?? [undefined])].map((namespace) => {
        const id = createHash("sha256")
            .update(`${group} ${role} ${namespace ?? ""}`)
            .digest("hex")
            .slice(0, 16);
        return {
            apiVersion: `${apiGroup}/v1`,
            kind: namespace ? "RoleBinding" : "ClusterRoleBinding",
            metadata: { name: `kubeadm-ha:user:${name}:${id}`, namespace, labels: { [label]: id, ...notInBackups } },
            roleRef: { apiGroup, kind: "ClusterRole", name: role },
            subjects: [{ apiGroup, kind: "Group", name: group }],
        };
    });
}
