import { fullEtcd } from "../../components/hostFiles/etcdQuota";
import { table } from "../table";
import type { Defragmented } from "./defragment";

/** A table of the members' sizes, and what is left to do. */
export function inWords({ members, skipped, uncleared }: Defragmented): string {
    const rows = members.map(({ name, before, after, quota }) => [
        name,
        mebibytes(before),
        mebibytes(after),
        quota > 0 ? `${Math.round((after / quota) * 100)} % of ${mebibytes(quota)}` : "none",
    ]);
    const staysLarge = members.some(({ after, quota }) => after / quota >= fullEtcd);
    return [
        table(["member", "before", "after", "quota"], rows),
        ...(staysLarge
            ? ["The data itself nearly fills the quota. Raise it, or delete objects: docs/snapshots.md#etcds-size"]
            : []),
        ...skipped.map(
            ({ name, reason }) =>
                `${name} was not defragmented: ${reason}\nIts member may keep or raise the alarm. Run the same command again when the host is back.`,
        ),
        ...(uncleared ? [uncleared] : []),
    ].join("\n");
}

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 1024 ** 2)} MiB`;
