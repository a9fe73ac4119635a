import type { UserConfig } from "../../config/schema/users";
import { binding } from "./accessRules";
import { type DeliveredFile, listFile } from "./delivery";
import { shortDigest } from "./shortDigest";

/** An entry of `users`, with the group that only its present kubeconfig has. */
export interface Login extends UserConfig {
    group: string;
    end?: string;
}

/** Clusters store these in the labels and names of bindings: never change the length. */
const digestOf = (text: string): string => shortDigest(text, 16);

/** For hosts/steps/grant-access.sh, which deletes the bindings of all other logins. */
export function keptLoginsFiles(logins: Login[]): DeliveredFile[] {
    return logins.length > 0
        ? [
              listFile(
                  "kept-logins",
                  logins.map(({ group }) => digestOf(group)),
              ),
          ]
        : [];
}

/** For hosts/steps/grant-users.sh. */
export function userFiles(logins: Login[]): DeliveredFile[] {
    const grants = logins.flatMap((login) =>
        [...new Set(login.namespaces ?? [undefined])].map((namespace) => ({
            ...login,
            namespace,
            // The role of a binding cannot change, so each content has its own name.
            id: digestOf(`${login.group} ${login.role} ${namespace ?? ""}`),
        })),
    );
    const items = grants.map(({ name, role, group, namespace, id }) => {
        const labels = {
            // Hosts find the bindings by these (hosts/lib/control-plane/user-bindings.sh).
            "kubeadm-ha/login": digestOf(group),
            "kubeadm-ha/binding": id,
            // The restore of a namespace would give a revoked login its rights again.
            "velero.io/exclude-from-backup": "true",
        };
        return binding({ name: `kubeadm-ha:user:${name}:${id}`, namespace, labels }, role, group);
    });
    const list = { apiVersion: "v1", kind: "List", items };
    return [
        { path: "/run/kubeadm-ha/users.json", mode: "0644", content: `${JSON.stringify(list, null, 2)}\n` },
        listFile(
            "kept-bindings",
            grants.map(({ id }) => id),
        ),
        listFile("roles", [...new Set(logins.map(({ role }) => role))]),
        listFile("namespaces", [...new Set(logins.flatMap(({ namespaces = [] }) => namespaces))]),
    ];
}
