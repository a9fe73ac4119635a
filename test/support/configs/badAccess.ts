import { type BadConfig, withAdopted, withSetting } from "./badConfig";
import { badOidc } from "./badOidc";

/** Settings that conflict with those for access to the API servers. */
export const badAccess: Record<string, BadConfig[]> = {
    "anonymous-requests": [
        withAdopted("API servers of a cluster that was adopted", { anonymousRequests: "health", profile: "cis" }),
        withSetting("API servers with an authentication of one's own", {
            anonymousRequests: "health",
            kubeadm: {
                clusterConfiguration: {
                    apiServer: { extraArgs: [{ name: "oidc-issuer-url", value: "https://login.example.com" }] },
                },
            },
        }),
        withSetting("another word", { anonymousRequests: "none" }),
    ],
    oidc: badOidc,
    revoked: [
        withSetting("a master that runs", { pki: { revoked: ["m1"] } }),
        withAdopted("a worker of a cluster that was adopted", { pki: { revoked: ["w1"] } }),
        withSetting("a worker, beside authorizers of one's own", {
            pki: { revoked: ["w1"] },
            kubeadm: {
                clusterConfiguration: {
                    apiServer: { extraArgs: [{ name: "authorization-mode", value: "Node,RBAC" }] },
                },
            },
        }),
    ],
};
