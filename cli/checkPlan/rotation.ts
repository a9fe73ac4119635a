import { isKept, type Part } from "./part";
import type { PlannedResource } from "./plan";

const selfSigned = "tls:index/selfSignedCert:SelfSignedCert";
const request = "tls:index/certRequest:CertRequest";
const signed = "tls:index/locallySignedCert:LocallySignedCert";

/** Whether a plan creates CAs and already signs with them: it skips the first phase of a CA rotation. */
export function signsTooEarly(part: Part): boolean {
    return signsAnew(part) && keptByAll(part).some((one) => isOf(one, selfSigned) && one.operation === "create");
}

function signsAnew({ resources }: Part): boolean {
    return resources.some((one) => isOf(one, signed) && !isKept(one) && one.changed.includes("caCertPem"));
}

/**
 * Whether these are all CAs and keys of one generation (components/pki/pkiSource.ts). They are only removed together.
 */
function isGeneration(resources: PlannedResource[]): boolean {
    const ofAll = /-(kubernetes-ca|front-proxy-ca|service-account-key)((?:-\d+)?)$/;
    const found = new Set(resources.flatMap(({ name }) => ofAll.exec(name)?.slice(1).join("") ?? []));
    const generations = new Set([...found].map((name) => name.replace(/^.*[a-z]/, "")));
    const isAdopted = resources.some(({ name }) => name.endsWith("-pki-source"));
    return isAdopted ? found.size === 0 : generations.size === 1 && found.size === 3;
}

/**
 * Returns the PKI without the resources that a plan may delete: certificates, which are issued again, and a generation
 * of CAs that a newer one has replaced.
 */
export function withoutWhatMayGo(part: Part): Part {
    const componentStays = !part.component || isKept(part.component);
    const kept = keptByAll(part);
    const drops = !signsAnew(part) && isGeneration(kept) && kept.every(({ operation }) => operation === "delete");
    return { ...part, resources: componentStays && drops ? [] : kept };
}

/**
 * Returns the CAs and keys that the whole cluster depends on, without resources that can be created from them again.
 */
function keptByAll({ resources }: Part): PlannedResource[] {
    // Each value of pki.administrator has its own key.
    const madeAgain = /-(pki-renewal|pki-admin(-\d+)?-key|spread-trust|source-read)$/;
    return resources.filter((one) => !isOf(one, request) && !isOf(one, signed) && !madeAgain.test(one.name));
}

function isOf({ types }: PlannedResource, type: string): boolean {
    return types.at(-1) === type;
}
