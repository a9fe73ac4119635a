/** What tells how much a snapshot holds. */
export interface Contents {
    /** Undefined: it is stored in S3, where only the leader puts one. */
    host?: string;
    /** RFC 3339, by the clock of its host. */
    taken: string;
    /** Of etcd; unknown for a stored one. */
    revision?: number;
    /** Set if its member had no quorum, so that its data may be much older than `taken`. */
    stale?: true;
}

/**
 * Orders snapshots by what they hold, with the latest writes first. Revisions decide within one history of etcd, and times
 * decide between histories and for stored snapshots.
 */
export function byContents<One extends Contents>(snapshots: One[]): One[] {
    const breaks = breaksOfHistory(snapshots);
    const includes = (one: Contents, other: Contents): boolean => {
        const [from, to] = [one.taken, other.taken].sort();
        return compareRevisions(one, other) >= 0 && !breaks.some(({ after, until }) => from < until && after < to);
    };
    // The time up to which it is known to have all writes.
    const completeUntil = (one: Contents): string =>
        snapshots
            .filter((other) => !other.stale && (other === one || includes(one, other)))
            .map(({ taken }) => taken)
            .sort()
            .at(-1) ?? "";
    return snapshots
        .map((one) => ({ one, until: completeUntil(one), revision: one.revision ?? 0 }))
        .sort(
            (a, b) =>
                b.until.localeCompare(a.until) ||
                b.revision - a.revision ||
                Number(a.one.stale ?? false) - Number(b.one.stale ?? false) ||
                b.one.taken.localeCompare(a.one.taken),
        )
        .map(({ one }) => one);
}

/**
 * The periods in which another history has begun. A member's revision never falls, and `recover` raises it. It is lower only in
 * a cluster that was created again, or restored by hand.
 */
function breaksOfHistory(snapshots: Contents[]): { after: string; until: string }[] {
    const inTime = [...snapshots].sort((one, other) => one.taken.localeCompare(other.taken));
    return inTime.flatMap((one, index) => {
        const next = inTime.slice(index + 1).find(({ host }) => host === one.host);
        return next && compareRevisions(next, one) < 0 ? [{ after: one.taken, until: next.taken }] : [];
    });
}

/** NaN if one is unknown. */
function compareRevisions(one: Contents, other: Contents): number {
    return (one.revision ?? Number.NaN) - (other.revision ?? Number.NaN);
}
