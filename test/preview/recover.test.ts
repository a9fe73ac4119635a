import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";

/** Tests npm run recover with the real engine and plugins. The hosts return predefined answers. */
describe("recovery command", function () {
    this.timeout(300_000);
    this.bail(true);

    let cluster: StandInCluster;
    let connections: number;
    const masters = ["m1", "m2", "m3"];
    before(async () => {
        cluster = await StandInCluster.start("plan");
        cluster.configure(cluster.config({}, masters));
        cluster.stack.upOrThrow();
        connections = cluster.hosts.connections();
    });
    after(() => cluster?.remove());

    it("asks every master and the load balancer, and stops if one of them sees a quorum", () => {
        answer("etcd=no-quorum\nindex=70\n", "etcd=no-quorum\nindex=60\n", "etcd=no-quorum\nindex=70\n");
        cluster.hosts.answer("127.0.0.10", "etcd=none\nready=127.0.0.12:6443\n");
        const { status, output } = cluster.stack.recover("m1");
        assert.equal(status, 1);
        assertGolden("recover/refused.txt", output);
        assert.equal(cluster.hosts.connections() - connections, masters.length + 1);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses a host that is not a master, and lists the masters", () => {
        assert.match(
            cluster.stack.recover("w1").output,
            /w1 is no master in this stack's state\. Its masters: m1, m2, m3/,
        );
    });

    it("recovers the cluster, then rejoins the other masters in the next 'pulumi up'", () => {
        cluster.hosts.answer("127.0.0.10", "etcd=none\n");
        const { status, output } = cluster.stack.recover("m1");
        assert.equal(status, 0, output);
        assertGolden("recover/done.txt", output);
        assertGolden("plans/recovered.txt", told(cluster.stack.plan()));
    });

    it("accepts replacement masters, and runs nothing on the old ones", () => {
        cluster.configure(cluster.config({}, ["m1", "m2", "m4"]));
        assertGolden("plans/recovered-by-new-name.txt", told(cluster.stack.plan()));
        const before = cluster.hosts.stepsOn("127.0.0.13");
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.13"), before);
        assert.ok(cluster.hosts.stepsOn("127.0.0.14").includes("join"));
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("logs in with the key of the configuration if the hosts no longer accept that of the state", () => {
        const [old, next] = [cluster.hosts.privateKeyFile(), cluster.hosts.privateKeyFile("next")];
        writeFileSync(join(dirname(old), "authorized"), readFileSync(`${next}.pub`));
        cluster.configure(
            cluster.config({ ssh: { port: cluster.hosts.port, privateKeyFile: next } }, ["m1", "m2", "m4"]),
        );
        const before = cluster.hosts.connections();
        cluster.hosts.answer("127.0.0.10", "etcd=none\nready=127.0.0.12:6443\n");
        cluster.hosts.answer("127.0.0.14", "etcd=no-quorum\nindex=70\n");
        assert.match(cluster.stack.recover("m1").output, /127\.0\.0\.12:6443/);
        assert.equal(cluster.hosts.connections() - before, masters.length + 1);
    });

    function answer(...words: string[]): void {
        words.forEach((said, index) => {
            cluster.hosts.answer(`127.0.0.1${index + 1}`, said);
        });
    }
});
