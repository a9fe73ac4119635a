import { X509Certificate } from "node:crypto";
import { parsedOr, placeholderDate } from "../pulumi/mocks";

/** Expiry of a certificate in PEM: RFC 3339. */
export function endOf(pem: string): string {
    return parsedOr(placeholderDate, () =>
        new Date(new X509Certificate(pem).validTo).toISOString().replace(".000Z", "Z"),
    );
}
