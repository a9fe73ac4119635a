import type { ClusterPlan } from "../../config/clusterPlan";
import { writeYaml } from "../../config/files/writeYaml";
import { minorOf } from "../../config/schema/kubernetesVersions";
import { apiServerFolder, withApiServerFiles } from "./apiServerFiles";

const nowhereFile = "kubeadm-ha-nowhere.conf";

/**
 * Makes the API servers refuse every request, reads included, of the nodes in `pki.revoked`. Kubernetes has no list of
 * revoked certificates, and admission does not see reads. So a webhook that never answers comes before kubeadm's
 * authorizers. The API servers ask it about these nodes only, and deny a request if the webhook fails.
 * Source:
 * https://kubernetes.io/docs/reference/access-authn-authz/authorization/#using-configuration-file-for-authorization
 */
export function refusingRevokedNodes(plan: ClusterPlan): ClusterPlan {
    const { pki, kubernetesVersion } = plan;
    return pki.revoked.length === 0
        ? plan
        : withApiServerFiles(plan, "authorization", {
              "kubeadm-ha-authorization.yaml": authorizationConfiguration(pki.revoked, minorOf(kubernetesVersion)),
              [nowhereFile]: nowhere(),
          });
}

export function authorizationConfiguration(nodes: string[], minor: number): string {
    const users = nodes.map((node) => `'system:node:${node}'`).join(", ");
    return writeYaml(
        {
            apiVersion: `apiserver.config.k8s.io/${minor < 32 ? "v1beta1" : "v1"}`,
            kind: "AuthorizationConfiguration",
            authorizers: [
                {
                    type: "Webhook",
                    name: "revoked-nodes",
                    webhook: {
                        timeout: "1s",
                        subjectAccessReviewVersion: "v1",
                        matchConditionSubjectAccessReviewVersion: "v1",
                        failurePolicy: "Deny",
                        connectionInfo: {
                            type: "KubeConfigFile",
                            kubeConfigFile: `${apiServerFolder("authorization")}/${nowhereFile}`,
                        },
                        matchConditions: [{ expression: `request.user in [${users}]` }],
                    },
                },
                { type: "Node", name: "node" },
                { type: "RBAC", name: "rbac" },
            ],
        },
        { lineWidth: 0 },
    );
}

/** Kubeconfig for port 1 of the master itself, where nothing listens. */
function nowhere(): string {
    const cluster = { name: "nowhere", cluster: { server: "https://127.0.0.1:1" } };
    const context = { name: "nowhere", context: { cluster: "nowhere", user: "nobody" } };
    return writeYaml({
        apiVersion: "v1",
        kind: "Config",
        clusters: [cluster],
        users: [{ name: "nobody", user: {} }],
        contexts: [context],
        "current-context": "nowhere",
    });
}
