import type { ClusterPlan } from "../../config/clusterPlan";
import { writeYaml } from "../../config/files/writeYaml";
import { minorOf } from "../../config/schema/kubernetesVersions";
import { withApiServerFiles } from "./apiServerFiles";

/** Paths that kubelet's probes, load balancers and the steps on hosts request without a certificate. */
const healthPaths = ["/livez", "/readyz", "/healthz"];

/**
 * Makes the API servers answer anonymous requests only for their health, if `anonymousRequests` is "health".
 * Source: https://kubernetes.io/docs/reference/access-authn-authz/authentication/#anonymous-authenticator-configuration
 */
export function limitingAnonymousRequests(plan: ClusterPlan): ClusterPlan {
    return plan.anonymousRequests === "health"
        ? withApiServerFiles(plan, "authentication", {
              "kubeadm-ha-authentication.yaml": healthOnly(minorOf(plan.kubernetesVersion)),
          })
        : plan;
}

function healthOnly(minor: number): string {
    return writeYaml({
        apiVersion: `apiserver.config.k8s.io/${minor < 34 ? "v1beta1" : "v1"}`,
        kind: "AuthenticationConfiguration",
        anonymous: { enabled: true, conditions: healthPaths.map((path) => ({ path })) },
    });
}
