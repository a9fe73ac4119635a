import { X509Certificate } from "node:crypto";
import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import * as tls from "@pulumi/tls";
import type { ClusterPlan } from "../../config/clusterPlan";
import { readText } from "../../config/files/readText";
import type { ExternalCaConfig } from "../../config/schema/cluster";
import { validityHours } from "../../config/validation/certificateValidity";
import { deliver, undeliver } from "../hostFiles/delivery";
import { keptPki } from "../migrations/2-steps";
import { irreplaceable } from "../pulumi/irreplaceable";
import { isMocked, parsedOr, placeholder } from "../pulumi/mocks";
import type { Host } from "../ssh/host";
import { CertificateAuthority } from "./certificateAuthority";
import { CertificateSigner } from "./certificateSigner";
import type { RecoveredPki } from "./recovered";
import { RenewalClock } from "./renewalTrigger";
import { sealFile, unseal } from "./seal";
import type { CaName } from "./signingRequest";

/** Certificate of a CA, and its key or a signer that uses it: PEM, the key secret. */
export type CaPair = TrustedCa & (OwnCa | ForeignCa | LostCa);

interface TrustedCa {
    certificate: pulumi.Output<string>;
    /** Certificates that are trusted for this CA, its own first. There is a second one only during a rotation. */
    trusted: pulumi.Output<string>;
}

interface OwnCa {
    privateKey: pulumi.Output<string>;
    signer?: undefined;
    issued?: undefined;
}

/** A CA whose key is neither in Pulumi's state nor on a host. */
interface ForeignCa {
    privateKey?: undefined;
    signer: CertificateSigner;
    issued?: undefined;
}

/** A CA whose key was lost with a former state. */
interface LostCa {
    privateKey?: undefined;
    signer?: undefined;
    /** Has the certificates that are in use. */
    issued: RecoveredPki;
}

/** The key pair that signs service-account tokens: PEM, the private key secret. */
export interface TokenKey {
    privateKey: pulumi.Output<string>;
    publicKey: pulumi.Output<string>;
    /** Public keys that verify tokens, its own first. */
    trusted: pulumi.Output<string>;
}

/** The PKI that all masters share. */
export interface PkiSource {
    kubernetesCa: CaPair;
    /** The CA that is going to replace it, while that is only trusted. */
    nextKubernetesCa?: CaPair;
    /** Undefined if etcd is user-provided. */
    etcdCa?: CaPair;
    frontProxyCa: CaPair;
    serviceAccount: TokenKey;
    /** Determines when certificates are due, if the source needs that itself. */
    renewalClock?: RenewalClock;
}

/**
 * A PKI that Pulumi makes.
 * @param generation the first one has resource names without a number
 */
export function madePki(
    name: string,
    generation: number,
    plan: ClusterPlan,
    opts: pulumi.CustomResourceOptions,
): PkiSource {
    const numbered = (suffix: string) => `${name}-${suffix}${generation > 1 ? `-${generation}` : ""}`;
    const ca = (suffix: string, commonName: string): CaPair => {
        const { certificate, privateKey } = new CertificateAuthority(numbered(suffix), commonName, opts);
        return { certificate, privateKey, trusted: certificate };
    };
    return {
        kubernetesCa: ca("kubernetes-ca", "kubernetes"),
        etcdCa: plan.etcd.topology === "existing" ? undefined : ca("etcd-ca", "etcd-ca"),
        frontProxyCa: ca("front-proxy-ca", "front-proxy-ca"),
        serviceAccount: tokenKey(numbered("service-account-key"), opts),
    };
}

function tokenKey(name: string, opts: pulumi.CustomResourceOptions): TokenKey {
    const key = irreplaceable("publicKeyPem", new tls.PrivateKey(name, { algorithm: "RSA", rsaBits: 2048 }, opts));
    return { privateKey: key.privateKeyPem, publicKey: key.publicKeyPem, trusted: key.publicKeyPem };
}

/** The PKI that `recover --state` has read from the hosts. */
export function recoveredPki(files: RecoveredPki, { etcd }: ClusterPlan): PkiSource {
    const ca = (file: string): CaPair => {
        const certificate = pulumi.output(files[`${file}.crt`]);
        const key = files[`${file}.key`];
        return { certificate, trusted: certificate, ...(key ? { privateKey: pulumi.secret(key) } : { issued: files }) };
    };
    return {
        kubernetesCa: ca("ca"),
        etcdCa: etcd.topology === "existing" ? undefined : ca("etcd/ca"),
        frontProxyCa: ca("front-proxy-ca"),
        serviceAccount: recoveredTokenKey(files),
    };
}

function recoveredTokenKey(files: RecoveredPki): TokenKey {
    const publicKey = pulumi.output(files["sa.pub"]);
    return { privateKey: pulumi.secret(files["sa.key"]), publicKey, trusted: publicKey };
}

/** A PKI with user-provided CAs. Pulumi makes the key for tokens, because no CA signs it. */
export function externalPki(
    name: string,
    external: ExternalCaConfig,
    plan: ClusterPlan,
    opts: pulumi.CustomResourceOptions,
    recovered?: RecoveredPki,
): PkiSource {
    const serviceAccount = recovered ? recoveredTokenKey(recovered) : tokenKey(`${name}-service-account-key`, opts);
    const renewalClock = new RenewalClock(`${name}-renewal`, plan, serviceAccount.privateKey, opts);
    const ca = (caName: CaName, file: string): CaPair => {
        // Without other text that the file may contain.
        const caCertificate = new X509Certificate(readText(file).text).toString();
        const signer = new CertificateSigner({
            ca: caName,
            caCertificate,
            command: external.sign,
            hours: validityHours(plan),
            until: renewalClock.until,
        });
        const certificate = pulumi.output(caCertificate);
        return { certificate, trusted: certificate, signer };
    };
    return {
        kubernetesCa: ca("kubernetes", external.caFile),
        etcdCa: external.etcdCaFile === undefined ? undefined : ca("etcd", external.etcdCaFile),
        frontProxyCa: ca("front-proxy", external.frontProxyCaFile),
        serviceAccount,
        renewalClock,
    };
}

/** Where the PKI of an existing cluster is read from. */
export interface PkiImport {
    /** A master of the cluster. */
    host: Host;
    after: pulumi.Resource[];
}

/** An earlier run has read it. */
export interface ImportedPki {
    /** Rejects if the state does not have it. */
    checked: Promise<void>;
}

/**
 * The PKI of an adopted cluster. It is read from a master once, then the state contains it. The resource that contains
 * it has no command, so no update can run anything or lose the PKI.
 */
export function adoptedPki(name: string, from: PkiImport | ImportedPki, opts: pulumi.CustomResourceOptions): PkiSource {
    const seal = new random.RandomPassword(`${name}-source-seal`, { length: 48, special: false }, opts);
    const password = irreplaceable("result", seal).result;
    const read =
        "host" in from
            ? from.host.register(
                  "pki-source-read",
                  { files: pulumi.secret(password.apply((text) => [sealFile(text)])) },
                  { ...opts, dependsOn: from.after, additionalSecretOutputs: ["stdout"] },
              ).stdout
            : from.checked.then(() => "");
    const kept = new remote.Command(
        `${name}-source`,
        { connection: { host: "none: this runs nothing" }, stdin: pulumi.secret(read) },
        { ...opts, additionalSecretOutputs: ["stdout"], ignoreChanges: ["stdin"] },
    );
    const sealed = pulumi.all([kept.stdout, kept.stdin]).apply(([stdout, stdin]) => keptPki(stdout, stdin));
    const opened = pulumi
        .all([sealed, password])
        .apply(([text, key]) => parsedOr(deliver([]), () => unseal(text, key)));
    const files = pulumi.secret(opened).apply(undeliver);
    const secret = (file: string) =>
        files.apply((contents) => contents[file] ?? (isMocked() ? placeholder : undefined));
    const known = (file: string) => pulumi.unsecret(secret(file));
    const ca = (file: string): CaPair => {
        const certificate = known(`${file}.crt`);
        return { certificate, privateKey: secret(`${file}.key`), trusted: certificate };
    };
    const publicKey = known("sa.pub");
    return {
        kubernetesCa: ca("ca"),
        etcdCa: ca("etcd/ca"),
        frontProxyCa: ca("front-proxy-ca"),
        serviceAccount: { privateKey: secret("sa.key"), publicKey, trusted: publicKey },
    };
}
