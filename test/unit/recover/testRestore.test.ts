import { strict as assert } from "node:assert";
import { testRestore } from "../../../cli/snapshot/testRestore";
import { HostRunner } from "../../../components/ssh/hostRunner";

describe("snapshot --test", () => {
    const { run } = HostRunner.prototype;
    after(() => {
        HostRunner.prototype.run = run;
    });

    /** Returns the host that has restored a snapshot. */
    async function testedOn(listed: Record<string, string>): Promise<string> {
        HostRunner.prototype.run = async ({ host }, command) =>
            command.includes("list-snapshots") ? (listed[host] ?? "") : `name=${host}`;
        const etcdHosts = ["m1", "m2", "m3"].map((name) => ({
            name,
            connection: { host: name },
            elevation: { how: "root" as const },
        }));
        const cluster = { name: "prod", masters: etcdHosts, workers: [], loadBalancers: [], etcdHosts };
        return (await testRestore(cluster, assert.fail)).name;
    }

    const snapshot = (name: string) => `name=${name}\ttaken=2026-01-01T00:00:00Z\tsize=1\tkeys=1`;
    const regular = snapshot("2026-01-01T00-00-00Z");

    it("passes over members without a regular snapshot, such as those that have just joined", async () => {
        assert.equal(await testedOn({ m1: regular, m2: snapshot("before-upgrade") }), "m1");
    });

    it("prefers the last member", async () => {
        assert.deepEqual([await testedOn({ m1: regular, m3: regular }), await testedOn({})], ["m3", "m3"]);
    });
});
