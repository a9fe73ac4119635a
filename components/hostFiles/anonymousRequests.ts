/** Paths that kubelet's probes, load balancers and the steps on hosts request without a certificate. */
const healthPaths = ["/livez", "/readyz", "/healthz"];

/**
 * The field `anonymous` of an AuthenticationConfiguration, and the name of a file that has it.
 * Source: https://kubernetes.io/docs/reference/access-authn-authz/authentication/#anonymous-authenticator-configuration
 */
export const healthOnly = { enabled: true, conditions: healthPaths.map((path) => ({ path })) };
export const healthOnlyFile = "kubeadm-ha-authentication.yaml";
