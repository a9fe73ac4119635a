import { minorOf } from "./schema/kubernetesVersions";

/**
 * The end of life of each minor version that has a published one.
 * Source: kubernetes.io/releases; kubernetes/website, data/releases/schedule.yaml and eol.yaml
 */
const ends: Partial<Record<number, string>> = {
    31: "2025-11-11",
    32: "2026-02-28",
    33: "2026-06-28",
    34: "2026-10-27",
    35: "2027-02-28",
    36: "2027-06-28",
    37: "2027-10-28",
    38: "2028-02-28",
};

const day = 86_400_000;
const daysOfNotice = 90;

export interface EndOfSupport {
    /** "1.35" */
    version: string;
    /** The last day: "2027-02-28". */
    date: string;
    hasEnded: boolean;
}

/** Returns the end of support of the oldest of these versions, if it is past or near. */
export function endOfSupportOf(versions: string[], now: number): EndOfSupport | undefined {
    const minor = Math.min(...versions.map(minorOf).filter(Number.isInteger));
    const date = ends[minor];
    return date && Date.parse(date) - now <= daysOfNotice * day
        ? { version: `1.${minor}`, date, hasEnded: now >= Date.parse(date) + day }
        : undefined;
}

export function endOfSupportInWords({ version, date, hasEnded }: EndOfSupport): string {
    return `The support of Kubernetes ${version} ${hasEnded ? "ended" : "ends"} on ${date}. Upgrade, so that you get security fixes (docs/upgrades.md#upgrade-kubernetes).`;
}
