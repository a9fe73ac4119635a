import { isKept } from "./nodeFate";
import { isRenewalClock, type Part } from "./part";
import type { PlannedResource } from "./plan";

const selfSigned = "tls:index/selfSignedCert:SelfSignedCert";
const request = "tls:index/certRequest:CertRequest";
const signed = "tls:index/locallySignedCert:LocallySignedCert";

/** A phase of a CA rotation (pki.rotate, pki.generation), as a plan shows it. */
export type Phase =
    "trusts new CAs" | "signs with different CAs" | "removes old CAs" | "signs with CAs that no node trusts yet";

/** Returns the phase of a CA rotation that a plan runs, or undefined. */
export function phaseOf(part: Part): Phase | undefined {
    const kept = keptByAll(part);
    const made = kept.some((one) => isOf(one, selfSigned) && one.operation === "create");
    const signedAnew = part.resources.some(
        (one) => isOf(one, signed) && !isKept(one) && one.changed.includes("caCertPem"),
    );
    if (made) {
        return signedAnew ? "signs with CAs that no node trusts yet" : "trusts new CAs";
    }
    if (signedAnew) {
        return "signs with different CAs";
    }
    return isGeneration(kept) && kept.every(({ operation }) => operation === "delete") ? "removes old CAs" : undefined;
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
    const drops = componentStays && phaseOf(part) === "removes old CAs";
    return { ...part, resources: drops ? [] : keptByAll(part) };
}

/**
 * Returns the CAs and keys that the whole cluster depends on, without resources that can be created from them again.
 */
function keptByAll({ resources }: Part): PlannedResource[] {
    const isMadeAgain = (one: PlannedResource) =>
        isRenewalClock(one) || isOf(one, request) || isOf(one, signed) || isKeyOfAdministrator(one);
    return resources.filter((one) => !isMadeAgain(one) && !/-(spread-trust|source-read)$/.test(one.name));
}

/** Whether this is the key of the stack's kubeconfig. Each value of pki.administrator has its own key. */
function isKeyOfAdministrator({ name }: PlannedResource): boolean {
    return /-pki-admin(-\d+)?-key$/.test(name);
}

function isOf({ types }: PlannedResource, type: string): boolean {
    return types.at(-1) === type;
}
