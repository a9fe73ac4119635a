import { strict as assert } from "node:assert";
import { planRestore, restoreInWords } from "../../../cli/recover/restorePlan";
import { type ListedSnapshots, listed, snapshotsInWords } from "../../../cli/snapshots";
import type { HostInState } from "../../../cli/stack/clusterInState";

/** @param all "HOST HH:MM REVISION [stale]", as hosts/steps/list-snapshots.sh prints them in every release; "S3 HH:MM" */
function listOf(...all: string[]): ListedSnapshots {
    const printed = new Map(["m1", "m2", "m3"].map((host) => [host, { stdout: "" }]));
    for (const one of all) {
        const [host, time, revision, stale] = one.split(" ");
        const name = `name=2027-01-01T${time.replace(":", "-")}-00Z\tsize=1`;
        const local = `taken=2027-01-01T${time}:00Z\trevision=${revision}\tmembers=${stale ? "" : "m1 m2 m3"}`;
        printed.get(host === "S3" ? "m1" : host).stdout += `${name}\t${host === "S3" ? "stored=yes" : local}\n`;
    }
    return listed(printed);
}

describe("snapshots are ordered by what they hold", () => {
    const orders: Record<string, string[]> = {
        "a member that is cut off": ["m2 12:00 950", "m3 11:59 950", "m1 12:01 900 stale", "m1 06:00 500"],
        "such a member, and the bucket": ["S3 12:00", "S3 09:00", "m1 12:01 600 stale", "m1 06:00 500", "S3 03:00"],
        "a member that has only such snapshots": ["S3 03:00", "m1 12:00 600 stale", "m1 06:00 600 stale"],
        "the last data after a lost quorum": ["m1 12:00 990 stale", "m2 12:01 980 stale", "m2 06:00 500", "S3 06:00"],
        "a clock that is ahead": ["m2 12:00 950", "m1 13:00 900", "m2 06:00 500"],
        "a restore": ["m1 13:00 1000000990", "m1 12:00 950", "S3 09:00", "m1 06:00 500"],
        "a restore by hand": ["m2 13:01 610", "m1 13:00 600", "m1 12:00 950", "m1 06:00 500"],
        "a cluster that was created again": ["m1 14:00 1000009000", "m1 13:00 400", "S3 12:00", "m1 06:00 9000"],
    };
    for (const [title, order] of Object.entries(orders)) {
        it(`with ${title}`, () => {
            for (const given of [order, [...order].reverse()]) {
                assert.deepEqual(
                    listOf(...given).snapshots.map(({ host = "S3", taken }) => `${host} ${taken.slice(11, 16)}`),
                    order.map((one) => one.slice(0, 8)),
                );
            }
        });
    }

    it("and the list says what is wrong with one", () => {
        assert.match(snapshotsInWords(listOf("m1 12:01 900 stale")), / 900 +its member had no quorum$/);
        const stdout = "name=one\tobstacle=it is damaged\ttaken=2027-01-01T00:00:00Z\tsize=1";
        assert.match(snapshotsInWords(listed(new Map([["m1", { stdout }]]))), /cannot be restored: it is damaged$/);
    });
});

describe("the restore of a name that several hosts have", () => {
    const masters = ["m1", "m2", "m3"].map((name) => ({ name }) as HostInState);
    const cluster = { name: "prod", masters, etcdHosts: masters, workers: [], loadBalancers: [] };
    const stdout = (taken: string, more: string) => ({ stdout: `name=same\ttaken=2027-01-0${taken}\t${more}` });
    const copies = listed(
        new Map([
            ["m1", stdout("3", "revision=5\tmembers=")],
            ["m2", stdout("2", "revision=9\tmembers=m1 m2 m3")],
            ["m3", stdout("1", "revision=7\tmembers=m1 m2 m3")],
        ]),
    );
    const words = (from?: string) => restoreInWords(planRestore(cluster, copies, "same", from));

    it("takes the copy that holds most", () => assert.match(words(), /on m2, taken at 2027-01-02/));

    it("describes the copy of the chosen host", () => {
        assert.match(words("m3"), /on m3, taken at 2027-01-01/);
        assert.match(words("m1"), /Also lost: the earlier changes that its member had missed/);
    });
});
