import { FileError, orFileError } from "../files/fileError";
import { readCertificates } from "../files/readCertificates";
import type { CompleteClusterConfig } from "../schema/cluster";
import type { OidcIssuerConfig } from "../schema/oidc";
import type { Mistake } from "./configError";
import { kubeadmText } from "./kubeadmTexts";

/** Source of the API server's rules: k8s.io/apiserver, pkg/apis/apiserver/validation/validation.go */

const root = "cluster.oidc";
const mostIssuers = 64;

type Argument = { name: string; value: string };

/** Finds settings with which an API server would not start, or would confuse the users of two issuers. */
export function oidcMistakes(config: CompleteClusterConfig): Mistake[] {
    const { oidc = [] } = config;
    if (oidc.length === 0) {
        return [];
    }
    const given = apiServerArguments(config);
    const tooMany = `has ${oidc.length} issuers, but the API server accepts at most ${mostIssuers}`;
    return [
        ...(oidc.length > mostIssuers ? [{ path: root, words: tooMany }] : []),
        ...conflicts(given),
        ...repeated(oidc, "issuer", "list each issuer once, with all its audiences"),
        ...repeated(oidc, "prefix", "give each issuer its own, or one could claim the users and groups of the other"),
        ...oidc.flatMap((one, index) => issuerMistakes(one, `${root}[${index}]`, serviceAccountIssuers(config, given))),
    ];
}

/** Warns about a proxy for the issuers that would also get the API servers' requests within the cluster. */
export function oidcWarnings(config: CompleteClusterConfig): string[] {
    const { oidc = [] } = config;
    const proxiesAll =
        "cluster.kubeadm.clusterConfiguration.apiServer.extraEnvs has HTTPS_PROXY without NO_PROXY, so the API servers also send requests for kubelets and webhooks to the proxy. Add NO_PROXY (docs/team.md#log-in-with-openid-connect)";
    const lacksExceptions = oidc.length > 0 && hasVariable(config, "HTTPS_PROXY") && !hasVariable(config, "NO_PROXY");
    return lacksExceptions ? [proxiesAll] : [];
}

/** Go reads the variables for proxies in both cases. */
function hasVariable({ kubeadm }: CompleteClusterConfig, wanted: string): boolean {
    return (kubeadm.clusterConfiguration.apiServer?.extraEnvs ?? []).some(({ name }) => name.toUpperCase() === wanted);
}

function issuerMistakes({ issuer, audiences, caFile }: OidcIssuerConfig, path: string, taken: string[]): Mistake[] {
    const mistakes = audiences.flatMap((audience, index): Mistake[] =>
        audiences.indexOf(audience) < index
            ? [{ path: `${path}.audiences[${index}]`, words: `"${audience}" is listed twice; remove one` }]
            : [],
    );
    if (taken.includes(issuer)) {
        mistakes.push({
            path: `${path}.issuer`,
            words: `"${issuer}" is the issuer of the cluster's service accounts, which the API server refuses here; set the URL of your identity provider`,
        });
    }
    const ca = caFile && orFileError(() => readCertificates(caFile));
    return ca instanceof FileError ? [...mistakes, { path: `${path}.caFile`, words: ca.message }] : mistakes;
}

function repeated(issuers: OidcIssuerConfig[], setting: "issuer" | "prefix", advice: string): Mistake[] {
    const values = issuers.map((one) => one[setting]);
    return values.flatMap((value, index) => {
        const first = values.indexOf(value);
        const other = `${root}[${first}].${setting}`;
        const words = `"${value}" is also the value of ${other}; ${advice}`;
        return first < index ? [{ path: `${root}[${index}].${setting}`, words, comparedWith: [other] }] : [];
    });
}

function conflicts(given: Argument[]): Mistake[] {
    const names = given.map(({ name }) => name).filter((name) => /^(authentication-config|oidc-.*)$/.test(name));
    const isSwitchedOff = given.some(
        ({ name, value }) =>
            name === "feature-gates" && /\bStructuredAuthenticationConfiguration *= *[f0]/i.test(value),
    );
    return [
        ...(names.length > 0
            ? [
                  `sets authentication-config, which conflicts with your own arguments of the API server (${[...new Set(names)].join(", ")}); remove either them or oidc`,
              ]
            : []),
        ...(isSwitchedOff
            ? ["needs the API server's feature gate StructuredAuthenticationConfiguration; do not switch it off"]
            : []),
    ].map((words) => ({ path: root, words, comparedWith: ["cluster.kubeadm"] }));
}

/** The user's arguments of the API servers: `extraArgs`, and those in patches. */
function apiServerArguments({ kubeadm, masters }: CompleteClusterConfig): Argument[] {
    const patches = [kubeadm, ...masters.map((master) => master.kubeadm)]
        .flatMap((section) => Object.entries(section.patches))
        .filter(([name]) => name.startsWith("kube-apiserver"))
        .map(([name, patch]) => kubeadmText({ kubeadm: { patches: { [name]: patch } } }, "with files"));
    const patched = [...patches.join().matchAll(/--([-a-z0-9]+)=?([^\s"'\\\]}]*)/g)];
    return [
        ...(kubeadm.clusterConfiguration.apiServer?.extraArgs ?? []),
        ...patched.map(([, name, value]) => ({ name, value })),
    ];
}

/** Source of the default: kubeadm, app/phases/controlplane/manifests.go */
function serviceAccountIssuers({ network }: CompleteClusterConfig, given: Argument[]): string[] {
    const own = given.filter(({ name }) => name === "service-account-issuer").map(({ value }) => value);
    return [`https://kubernetes.default.svc.${network.dnsDomain}`, ...own];
}
