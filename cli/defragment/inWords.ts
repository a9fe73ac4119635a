import { fullEtcd } from "../etcdQuota";
import { table } from "../table";
import type { Defragmented } from "./defragment";

/** A table of the members' sizes, and what is left to do. */
export function inWords({ members, skipped }: Defragmented): string {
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
            ? ["The data itself nearly fills the quota. Raise it, or delete objects: docs/operations/etcd.md"]
            : []),
        ...skipped.map(
            (name) =>
                `${name} was not defragmented, and may raise the alarm again when it returns. Then run the same command again.`,
        ),
    ].join("\n");
}

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 1024 ** 2)} MiB`;
