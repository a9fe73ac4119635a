import type { ClusterPlan } from "../../config/clusterPlan";
import { readCertificates } from "../../config/files/readCertificates";
import type { OidcIssuerConfig } from "../../config/schema/oidc";
import { healthOnly, healthOnlyFile, limitingAnonymousRequests } from "./anonymousRequests";
import { withAuthentication } from "./apiServerFiles";

export const oidcOnlyFile = "kubeadm-ha-oidc.yaml";

/**
 * Gives the API servers their one AuthenticationConfiguration, for `oidc` and `anonymousRequests`. They start and accept
 * certificates whether or not an issuer answers.
 * Source: https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
 */
export function authenticating(plan: ClusterPlan): ClusterPlan {
    const { oidc = [], anonymousRequests } = plan;
    if (oidc.length === 0) {
        return limitingAnonymousRequests(plan);
    }
    const jwt = oidc.map(authenticator);
    // `npm run cis` tells by the file's name whether anonymous requests are limited.
    return anonymousRequests === "health"
        ? withAuthentication(plan, healthOnlyFile, { jwt, anonymous: healthOnly })
        : withAuthentication(plan, oidcOnlyFile, { jwt });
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
