import { readCertificates } from "../../config/files/readCertificates";
import type { OidcIssuerConfig } from "../../config/schema/oidc";
import { base64, kubeconfigWith } from "./kubeconfig";

/**
 * A kubeconfig without secrets: kubelogin gets each person's token. It has a context for each issuer.
 * @param certificate of the cluster's CA, PEM
 */
export function renderOidcKubeconfig(endpoint: string, certificate: string, issuers: OidcIssuerConfig[]): string {
    const users = issuers.map((one) => ({ name: one.prefix.slice(0, -1), user: { exec: kubelogin(one) } }));
    return kubeconfigWith(endpoint, { certificate }, users);
}

/** Source: https://github.com/int128/kubelogin/blob/master/docs/usage.md */
function kubelogin({ issuer, audiences, scopes, caFile }: OidcIssuerConfig): object {
    return {
        apiVersion: "client.authentication.k8s.io/v1",
        command: "kubectl",
        args: [
            "oidc-login",
            "get-token",
            `--oidc-issuer-url=${issuer}`,
            `--oidc-client-id=${audiences[0]}`,
            ...scopes.map((scope) => `--oidc-extra-scope=${scope}`),
            ...(caFile ? [`--certificate-authority-data=${base64(readCertificates(caFile))}`] : []),
        ],
        interactiveMode: "IfAvailable",
    };
}
