import type { CompleteClusterConfig } from "../../config/schema/cluster";

const day = 24 * 3600 * 1000;

/** Expiry of certificates, RFC 3339, by owner or name; empty if it is not known. */
export type Ends = Record<string, string>;

/**
 * Warns about masters whose certificates expire soon: one sentence for each.
 * @param ends earliest expiry of each master's certificates
 * @param clock URN of the resource that makes certificates due (RenewalClock)
 * @param adopted whether the cluster was adopted: the clock does not know certificates from before the adoption
 */
export function certificateWarnings(
    ends: Ends,
    { renewBeforeDays, warnBeforeDays }: CompleteClusterConfig["certificates"],
    clock: string,
    adopted = false,
    now = Date.now(),
): string[] {
    const replace = `pulumi up --replace '${clock}'`;
    return endingSoon(ends, warnBeforeDays, now).map(({ name, left, words }) => {
        const what = `${name}: the first of its certificates ${words}`;
        if (left < renewBeforeDays) {
            return `${what}; renew them: ${replace}`;
        }
        const unless = adopted ? `. Renew certificates from before the adoption with: ${replace}` : "";
        return `${what}; 'pulumi up' renews them in the last ${renewBeforeDays} days before that${unless}`;
    });
}

/** Warns about CAs, and about the client certificate for a user-provided etcd. No `pulumi up` renews them. */
export function lastingCertificateWarnings(ends: Ends, warnBeforeDays: number, now = Date.now()): string[] {
    return endingSoon(ends, warnBeforeDays, now).map(
        ({ name, words }) => `${name} ${words}, and is not renewed automatically: see docs/security.md#certificates`,
    );
}

function endingSoon(ends: Ends, warnBeforeDays: number, now: number): { name: string; left: number; words: string }[] {
    return Object.entries(ends)
        .map(([name, end]) => ({ name, end, left: Math.floor((Date.parse(end) - now) / day) }))
        .filter(({ end, left }) => end && left < warnBeforeDays)
        .map(({ name, end, left }) => ({
            name,
            left,
            words: left < 0 ? `expired at ${end}` : `expires at ${end} (in ${left} days)`,
        }));
}
