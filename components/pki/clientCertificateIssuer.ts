import {
    createECDH,
    createHash,
    createHmac,
    createPrivateKey,
    createPublicKey,
    type KeyObject,
    sign as signWithKey,
    X509Certificate,
} from "node:crypto";
import { isIP } from "node:net";
import { p256, p384, p521 } from "@noble/curves/nist.js";
import { AsnConvert, OctetString } from "@peculiar/asn1-schema";
import * as asn1 from "@peculiar/asn1-x509";

/** A certificate and the private key that belongs to it, PEM. */
export interface Identity {
    certificate: string;
    privateKey: string;
}

export interface IssuedIdentity {
    /** The user, for Kubernetes. */
    commonName: string;
    /** The group, for Kubernetes. */
    organization: string;
    /** DNS names and IP addresses of a server. Default: none, which makes a client certificate. */
    serves?: string[];
    /** Default: that of the CA. */
    notBefore?: Date;
    /** Default, and maximum: that of the CA. */
    notAfter?: Date;
}

const ids = { commonName: "2.5.4.3", organization: "2.5.4.10" };
/** Signature algorithms with SHA-256, by type of the CA's key. ecdsa-with-SHA256 has no parameters, RSA's are null. */
const signatureAlgorithms: Record<string, asn1.AlgorithmIdentifier> = {
    ec: new asn1.AlgorithmIdentifier({ algorithm: "1.2.840.10045.4.3.2" }),
    rsa: new asn1.AlgorithmIdentifier({ algorithm: "1.2.840.113549.1.1.11", parameters: null }),
};
const curves = { "P-256": p256, "P-384": p384, "P-521": p521 };

/**
 * Issues certificates (RFC 5280) without a resource for each. The same request gives the same certificate and key in
 * every run, so that the stdin of a step does not change. Key and serial number are derived from the CA's key, and
 * signatures have no random part (ECDSA as in RFC 6979, RSA as in PKCS #1 v1.5).
 */
export class IdentityIssuer {
    private readonly ca: asn1.TBSCertificate;
    private readonly key: KeyObject;
    private readonly algorithm: asn1.AlgorithmIdentifier;

    constructor(ca: Identity) {
        this.ca = AsnConvert.parse(new X509Certificate(ca.certificate).raw, asn1.Certificate).tbsCertificate;
        this.key = createPrivateKey(ca.privateKey);
        this.algorithm = signatureAlgorithms[this.key.asymmetricKeyType ?? ""];
        if (!this.algorithm) {
            throw new Error(
                `The cluster's CA has a key of type ${this.key.asymmetricKeyType}; it must be RSA or ECDSA`,
            );
        }
    }

    issue(identity: IssuedIdentity): Identity {
        const { commonName, organization, notBefore, notAfter } = identity;
        const privateKey = keyFrom(this.derive("key", identity));
        const { validity } = this.ca;
        const end = validity.notAfter.getTime();
        const tbsCertificate = new asn1.TBSCertificate({
            version: asn1.Version.v3,
            serialNumber: serialNumber(this.derive("serial number", identity)),
            signature: this.algorithm,
            issuer: this.ca.subject,
            validity: new asn1.Validity({
                notBefore: notBefore ?? validity.notBefore.getTime(),
                notAfter: notAfter && notAfter < end ? notAfter : end,
            }),
            subject: new asn1.Name([attribute(ids.organization, organization), attribute(ids.commonName, commonName)]),
            subjectPublicKeyInfo: AsnConvert.parse(
                createPublicKey(privateKey).export({ type: "spki", format: "der" }),
                asn1.SubjectPublicKeyInfo,
            ),
            extensions: this.extensions(identity.serves),
        });
        const certificate = new asn1.Certificate({
            tbsCertificate,
            signatureAlgorithm: this.algorithm,
            signatureValue: new Uint8Array(this.sign(Buffer.from(AsnConvert.serialize(tbsCertificate)))).buffer,
        });
        return {
            certificate: new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString(),
            privateKey: privateKey.export({ type: "sec1", format: "pem" }) as string,
        };
    }

    private extensions(serves?: string[]): asn1.Extensions {
        const { digitalSignature, keyEncipherment } = asn1.KeyUsageFlags;
        const use = serves ? asn1.id_kp_serverAuth : asn1.id_kp_clientAuth;
        return new asn1.Extensions([
            extension(asn1.id_ce_keyUsage, new asn1.KeyUsage(digitalSignature | keyEncipherment), true),
            extension(asn1.id_ce_extKeyUsage, new asn1.ExtendedKeyUsage([use])),
            extension(asn1.id_ce_basicConstraints, new asn1.BasicConstraints(), true), // no CA
            ...(serves
                ? [extension(asn1.id_ce_subjectAltName, new asn1.SubjectAlternativeName(serves.map(generalName)))]
                : []),
            ...authorityKeyIdentifier(this.ca),
        ]);
    }

    /** 64 bytes that nobody can guess without the CA's key. */
    private derive(purpose: string, identity: IssuedIdentity): Buffer {
        const secret = this.key.export({ type: "pkcs8", format: "der" });
        return createHmac("sha512", secret)
            .update(JSON.stringify(["kubeadm-ha", purpose, identity]))
            .digest();
    }

    private sign(text: Buffer): Uint8Array {
        if (this.key.asymmetricKeyType === "rsa") {
            return signWithKey("sha256", text, this.key);
        }
        const { crv, d } = this.key.export({ format: "jwk" });
        const curve = curves[crv as keyof typeof curves];
        const digest = createHash("sha256").update(text).digest();
        return curve.sign(digest, Buffer.from(d as string, "base64url"), {
            prehash: false,
            lowS: false,
            format: "der",
        });
    }
}

/** Makes an ECDSA key (P-256) from bytes that nobody can guess, as in FIPS 186-5, A.2.1. */
function keyFrom(secret: Buffer): KeyObject {
    const scalar = (BigInt(`0x${secret.toString("hex")}`) % (p256.Point.Fn.ORDER - 1n)) + 1n;
    const d = Buffer.from(scalar.toString(16).padStart(64, "0"), "hex");
    const pair = createECDH("prime256v1");
    pair.setPrivateKey(d);
    const point = pair.getPublicKey();
    const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((part) => part.toString("base64url"));
    return createPrivateKey({ format: "jwk", key: { kty: "EC", crv: "P-256", d: d.toString("base64url"), x, y } });
}

function generalName(name: string): asn1.GeneralName {
    return new asn1.GeneralName(isIP(name) ? { iPAddress: name } : { dNSName: name });
}

function extension(extnID: string, value: object, critical = false): asn1.Extension {
    return new asn1.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

/** Names the CA's key that signed, if the CA's certificate has an identifier for it. */
function authorityKeyIdentifier({ extensions }: asn1.TBSCertificate): asn1.Extension[] {
    const own = extensions?.find(({ extnID }) => extnID === asn1.id_ce_subjectKeyIdentifier);
    if (!own) {
        return [];
    }
    const { buffer: keyIdentifier } = AsnConvert.parse(own.extnValue, asn1.SubjectKeyIdentifier);
    const value = new asn1.AuthorityKeyIdentifier({ keyIdentifier: new asn1.KeyIdentifier(keyIdentifier) });
    return [extension(asn1.id_ce_authorityKeyIdentifier, value)];
}

function attribute(type: string, utf8String: string): asn1.RelativeDistinguishedName {
    const value = new asn1.AttributeValue({ utf8String });
    return new asn1.RelativeDistinguishedName([new asn1.AttributeTypeAndValue({ type, value })]);
}

/** A positive number without a leading zero. */
function serialNumber(secret: Buffer): ArrayBuffer {
    const bytes = secret.subarray(0, 16);
    bytes[0] = (bytes[0] & 0x3f) | 0x40;
    return new Uint8Array(bytes).buffer;
}
