import { type BadConfig, withAdopted, withSetting } from "./badConfig";

const valid = { issuer: "https://login.example.com", audiences: ["kubernetes"] };
const withIssuer = (title: string, changes: object) => withSetting(title, { oidc: [{ ...valid, ...changes }] });
const withKubeadm = (title: string, kubeadm: object) => withSetting(title, { oidc: [valid], kubeadm });
const withArgument = (title: string, name: string, value: string) =>
    withKubeadm(title, { clusterConfiguration: { apiServer: { extraArgs: [{ name, value }] } } });

/** Issuers with which an API server would not start, or would give rights to the wrong people. */
export const badOidc: BadConfig[] = [
    withSetting("an issuer that is not in a list", { oidc: valid }),
    withIssuer("no TLS", { issuer: "http://login.example.com" }),
    withIssuer("a user", { issuer: "https://me@login.example.com" }),
    withIssuer("a query", { issuer: "https://login.example.com/?realm=a" }),
    withIssuer("a fragment", { issuer: "https://login.example.com/#a" }),
    withIssuer("a broken escape", { issuer: "https://login.example.com/100%" }),
    withIssuer("no port", { issuer: "https://login.example.com:70000" }),
    withIssuer("the discovery document", { issuer: "https://login.example.com/.well-known/openid-configuration" }),
    withIssuer("kubeadm's issuer of service accounts", { issuer: "https://kubernetes.default.svc.cluster.local" }),
    withArgument("one's own issuer of service accounts", "service-account-issuer", valid.issuer),
    withIssuer("no audience", { audiences: [] }),
    withIssuer("an empty audience", { audiences: [""] }),
    withIssuer("an audience twice", { audiences: ["a", "b", "a"] }),
    withIssuer("empty names", { usernameClaim: "", groupsClaim: "", requiredClaims: { "": "a" }, adminGroups: [""] }),
    withIssuer("no prefix", { prefix: "" }),
    withIssuer("the beginning of system:", { prefix: "sys" }),
    withIssuer("Kubernetes' prefix", { prefix: "system:" }),
    withIssuer("the prefix of nodes", { prefix: "system:node:" }),
    withIssuer("kubeadm's prefix", { prefix: "kubeadm:" }),
    withIssuer("this program's prefix", { prefix: "kubeadm-ha:" }),
    withIssuer("a missing CA", { caFile: "./missing.crt" }),
    withIssuer("a CA that is no certificate", { caFile: "./LICENSE" }),
    withSetting("an issuer twice", { oidc: [valid, { ...valid, prefix: "other:" }] }),
    withSetting("two issuers with one prefix", { oidc: [valid, { ...valid, issuer: "https://example.org" }] }),
    withSetting("too many issuers", {
        oidc: Array.from({ length: 65 }, (_, n) => ({ ...valid, issuer: `${valid.issuer}/${n}`, prefix: `p${n}:` })),
    }),
    withArgument("beside the API server's own arguments", "oidc-issuer-url", "https://example.org"),
    withArgument("beside a file of one's own", "authentication-config", "/own.yaml"),
    withArgument("without the feature gate", "feature-gates", "StructuredAuthenticationConfiguration=false"),
    withKubeadm("beside an argument in a patch", {
        patches: {
            "kube-apiserver+json.yaml":
                '[{ op: add, path: /spec/containers/0/command/-, value: "--oidc-client-id=a" }]',
        },
    }),
    withAdopted("in a cluster that was adopted", { oidc: [valid] }),
];
