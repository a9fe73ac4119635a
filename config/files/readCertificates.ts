import { X509Certificate } from "node:crypto";
import type { FileText } from "./decode";
import { FileError } from "./fileError";
import { readText } from "./readText";

/**
 * Returns the certificates of a PEM file, without the text around them. Go refuses a whole bundle if it cannot parse one.
 * Source: k8s.io/client-go, util/cert/pem.go, ParseCertsPEM
 * @throws FileError
 */
export function readCertificates(path: string): string {
    return certificatesIn(readText(path));
}

/**
 * Does the same for a text.
 * @throws FileError
 */
export function certificatesIn({ text, source }: FileText): string {
    if (text.includes("PRIVATE KEY")) {
        throw new FileError(`${source} contains a private key; leave only certificates in it`);
    }
    const blocks = text
        .split(/(?=-----BEGIN CERTIFICATE-----)/)
        .filter((part) => part.startsWith("-----BEGIN CERTIFICATE-"));
    if (blocks.length === 0) {
        throw new FileError(`${source} contains no certificate in PEM format`);
    }
    return blocks.map((block, index) => normalized(block, `certificate ${index + 1} of ${source}`)).join("");
}

function normalized(pem: string, which: string): string {
    let certificate: X509Certificate;
    try {
        certificate = new X509Certificate(pem);
    } catch {
        throw new FileError(`${which} is damaged; get it again from its CA`);
    }
    if (certificate.serialNumber.startsWith("-")) {
        throw new FileError(`${which} has a negative serial number, which Kubernetes refuses; have it issued again`);
    }
    return certificate.toString();
}
