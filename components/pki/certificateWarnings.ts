const day = 24 * 3600 * 1000;

/** Expiry of certificates, RFC 3339, by owner or name; empty if it is not known. */
export type Ends = Record<string, string>;

/** Warns about CAs, and about the client certificate for a user-provided etcd. No `pulumi up` renews them. */
export function lastingCertificateWarnings(ends: Ends, warnBeforeDays: number, now = Date.now()): string[] {
    return Object.entries(ends).flatMap(([name, end]) => {
        const left = Math.floor((Date.parse(end) - now) / day);
        const words = left < 0 ? `expired at ${end}` : `expires at ${end} (in ${left} days)`;
        return end && left < warnBeforeDays
            ? `${name} ${words}, and is not renewed automatically: see docs/security.md#certificates`
            : [];
    });
}
