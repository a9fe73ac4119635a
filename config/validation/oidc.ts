import ipaddr from "ipaddr.js";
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

/** Warns about administrators who would have no rights, and about issuers that the API servers may not reach. */
export function oidcWarnings({ oidc = [], proxy, kubeadm }: CompleteClusterConfig): string[] {
    const hasProxy = kubeadm.clusterConfiguration.apiServer?.extraEnvs?.some(({ name }) => /^https_proxy$/i.test(name));
    return oidc.flatMap(({ issuer, prefix, adminGroups }, index) => [
        ...adminGroups
            .filter((group) => group.startsWith(prefix))
            .map(
                (group) =>
                    `${root}[${index}].adminGroups: "${group}" gets the prefix again, and becomes ${prefix}${group}. Write groups as they are in the tokens`,
            ),
        ...(proxy?.https && !hasProxy && !proxy.noProxy.some((entry) => covers(entry, new URL(issuer).hostname))
            ? [
                  `${root}[${index}].issuer: the API servers do not use cluster.proxy. If they reach ${issuer} directly, add its host to proxy.noProxy; otherwise give them the proxy (docs/oidc.md)`,
              ]
            : []),
    ]);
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

/** Whether an entry of `noProxy`, a domain, an address or a network, stands for this host of a URL. */
function covers(entry: string, hostname: string): boolean {
    const host = hostname.replace(/[[\]]/g, "");
    if (ipaddr.isValidCIDR(entry) && ipaddr.isValid(host)) {
        const [address, network] = [ipaddr.parse(host), ipaddr.parseCIDR(entry)];
        return address.kind() === network[0].kind() && address.match(network);
    }
    return entry === "*" || `.${host}`.endsWith(`.${entry.toLowerCase().replace(/^\*?\./, "")}`);
}
