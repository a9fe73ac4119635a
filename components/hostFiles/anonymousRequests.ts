import type { ClusterPlan } from "../../config/clusterPlan";
import { withAuthentication } from "./apiServerFiles";

/** Paths that kubelet's probes, load balancers and the steps on hosts request without a certificate. */
const healthPaths = ["/livez", "/readyz", "/healthz"];

/** The field `anonymous` of an AuthenticationConfiguration, and the name of a file that has it. */
export const healthOnly = { enabled: true, conditions: healthPaths.map((path) => ({ path })) };
export const healthOnlyFile = "kubeadm-ha-authentication.yaml";

/**
 * Makes the API servers answer anonymous requests only for their health, if `anonymousRequests` is "health".
 * Source: https://kubernetes.io/docs/reference/access-authn-authz/authentication/#anonymous-authenticator-configuration
 */
export function limitingAnonymousRequests(plan: ClusterPlan): ClusterPlan {
    return plan.anonymousRequests === "health"
        ? withAuthentication(plan, healthOnlyFile, { anonymous: healthOnly })
        : plan;
}
