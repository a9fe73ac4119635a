import type { ClusterPlan } from "../../config/clusterPlan";
import { readCertificates } from "../../config/files/readCertificates";
import { writeYaml } from "../../config/files/writeYaml";
import { minorOf } from "../../config/schema/kubernetesVersions";
import type { OidcIssuerConfig } from "../../config/schema/oidc";
import { healthOnly, healthOnlyFile } from "./anonymousRequests";
import { withApiServerFiles } from "./apiServerFiles";

export const oidcOnlyFile = "kubeadm-ha-oidc.yaml";

/**
 * Gives the API servers their one AuthenticationConfiguration, for `oidc` and `anonymousRequests`. They start and accept
 * certificates whether or not an issuer answers.
 * Source: https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
 */
export function authenticating(plan: ClusterPlan): ClusterPlan {
    const jwt = (plan.oidc ?? []).map(authenticator);
    const isLimited = plan.anonymousRequests === "health";
    if (jwt.length === 0 && !isLimited) {
        return plan;
    }
    const apiVersion = `apiserver.config.k8s.io/${minorOf(plan.kubernetesVersion) < 34 ? "v1beta1" : "v1"}`;
    const fields = { ...(jwt.length > 0 && { jwt }), ...(isLimited && { anonymous: healthOnly }) };
    const text = writeYaml({ apiVersion, kind: "AuthenticationConfiguration", ...fields }, { lineWidth: 0 });
    // `npm run cis` tells by the file's name whether anonymous requests are limited.
    return withApiServerFiles(plan, "authentication", { [isLimited ? healthOnlyFile : oidcOnlyFile]: text });
}

function authenticator(settings: OidcIssuerConfig): object {
    const { issuer, audiences, caFile, usernameClaim, groupsClaim, prefix, requiredClaims } = settings;
    const rules = Object.keys(requiredClaims)
        .sort()
        .map((claim) => ({ claim, requiredValue: requiredClaims[claim] }));
    return {
        issuer: {
            url: issuer,
            audiences,
            audienceMatchPolicy: "MatchAny",
            ...(caFile && { certificateAuthority: readCertificates(caFile) }),
        },
        ...(rules.length > 0 && { claimValidationRules: rules }),
        claimMappings: { username: { claim: usernameClaim, prefix }, groups: { claim: groupsClaim, prefix } },
    };
}
