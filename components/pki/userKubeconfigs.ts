import type { ClusterPlan } from "../../config/clusterPlan";
import { renderKubeconfig, withClientAccess } from "../hostFiles/kubeconfig";
import type { Login } from "../hostFiles/userBindings";
import { type Identity, IdentityIssuer } from "./clientCertificateIssuer";

export interface UserKubeconfig {
    name: string;
    /** RFC 3339. Default: that of the CA. */
    end?: string;
    text: string;
}

/** Each certificate expires with its login, so that needs no run. @param ca signs them; `trusted` has the CAs of the API servers */
export function userKubeconfigs(
    logins: Login[],
    ca: Identity & { trusted: string },
    { endpoint, clientAccess }: ClusterPlan,
): UserKubeconfig[] {
    const issuer = new IdentityIssuer(ca);
    return logins.map(({ name, group, end, namespaces }) => {
        const client = issuer.issue({ commonName: name, organization: group, ...(end && { notAfter: new Date(end) }) });
        const text = renderKubeconfig({
            endpoint,
            ca: { certificate: ca.trusted },
            user: name,
            namespace: namespaces?.[0],
            client,
        });
        return { name, ...(end && { end }), text: withClientAccess(text, clientAccess) };
    });
}
