import { strict as assert } from "node:assert";
import { claimProblems } from "../../../components/hostReport/claims";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";

// The lines are those of hosts/status/claims.template, which test/cluster/volumes.test.ts runs.
describe("a claim", () => {
    const [old, young] = ["2027-01-01T00:00:00Z", "2027-01-01T00:59:30Z"];
    const pending = (className: string, created = old) => ["claim", "shop/data", "Pending", created, className, ""];
    const bound = ["claim", "shop/data", "Bound", old, "local", "one"];
    const volume = (term: string) => ["volume", "one", "Bound", '"/srv/a"', term];
    const lazyClass = ["class", "local", "WaitForFirstConsumer", "example.com/local"];
    const pod = (created = old) => ["waiting", "shop/data", "shop/db-0", created];

    function problemOf(...lines: string[][]): string {
        const node = "node\tw1\tv1.37.2\t\tkubernetes.io/hostname=w1 zone=a \t\tReady";
        const answer = parseAnswer([node, ...lines.map((line) => ["storage", ...line].join("\t"))].join("\n"));
        const found = claimProblems(answer, Date.parse("2027-01-01T01:00:00Z"));
        return found.map(({ level, words, advice }) => `${level}: ${words}; ${advice}`).join();
    }

    it("is red at once if nothing can make its volume", () => {
        assert.match(
            problemOf(pending("", young)),
            /^red: the claim shop\/data cannot be bound: it has no StorageClass/,
        );
        assert.match(problemOf(pending("fast", young), lazyClass), /^red: .* its StorageClass fast does not exist/);
    });

    it("names the class to install, and the section that says how", () => {
        assert.match(problemOf(pending("", young)), /driver with a default StorageClass: docs\S+#provide-storage$/);
        assert.match(problemOf(pending("fast", young)), /driver with the StorageClass fast: docs\S+#provide-storage$/);
    });

    it("may wait for its first pod, and then for a while", () => {
        assert.equal(problemOf(pending("local"), lazyClass), "");
        assert.match(problemOf(pending("local"), lazyClass, pod(young)), /^yellow: .*again in a minute/);
        assert.match(problemOf(pending("local"), lazyClass, pod()), /^red: .* example.com\/local has made no volume/);
    });

    it("gets the words of its driver, or else of the scheduler", () => {
        const lines = [pending("local"), lazyClass, pod(), ["event", "Pod/shop/db-0", '"0/1 nodes are available"']];
        assert.match(problemOf(...lines), /cannot be bound: 0\/1 nodes are available;/);
        assert.match(problemOf(...lines, ["event", "PersistentVolumeClaim/shop/data", '"disk full"']), /: disk full;/);
    });

    it("is fine on a node that exists, or on any node", () => {
        assert.equal(problemOf(bound, volume("kubernetes.io/hostname=w9,w1, zone=a, "), pod()), "");
        assert.equal(problemOf(bound, ["volume", "one", "Bound", ""], pod()), "");
    });

    it("is named if its pod fails at its volume or its folder, and not for another reason", () => {
        const withEvent = (message: string) =>
            problemOf(bound, volume("kubernetes.io/hostname=w1, "), pod(), [
                "event",
                "Pod/shop/db-0",
                JSON.stringify(message),
            ]);
        assert.match(
            withEvent('failed to mkdir "/srv/a": file exists'),
            /^red: .* mounted: failed to mkdir "\/srv\/a".*\[w1\]/,
        );
        assert.match(withEvent('MountVolume.SetUp failed for volume "one"'), /^red: .* cannot be mounted/);
        assert.equal(withEvent('Failed to pull image "someone/db"'), "");
    });

    it("is to be given up only with a node, and not with a zone", () => {
        assert.match(
            problemOf(bound, volume("kubernetes.io/hostname=w2, "), pod()),
            /^red: .* on w2, .*allowLossOf: \[w2\]/,
        );
        assert.match(problemOf(bound, volume("zone=b, ")), /^yellow: .* on b, where the cluster has no node; see /);
    });
});
