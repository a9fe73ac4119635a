import type { CompleteClusterConfig } from "../schema/cluster";
import type { Mistake } from "./configError";

const root = "cluster.users";

export function userMistakes({ users = [], pki }: CompleteClusterConfig): Mistake[] {
    const repeated = users.flatMap(({ name }, index): Mistake[] => {
        const first = users.findIndex((other) => other.name === name);
        const words = `"${name}" is also the name of ${root}[${first}]; for more rights, give one entry a ClusterRole that has them all`;
        return first < index ? [{ path: `${root}[${index}].name`, words }] : [];
    });
    const words =
        "needs the key of the cluster's CA, which pki.external keeps from Pulumi; use oidc, or issue client certificates with your CA";
    return users.length > 0 && pki.external ? [{ path: root, words, comparedWith: ["cluster.pki"] }] : repeated;
}
