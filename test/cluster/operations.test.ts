import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { withQuota } from "../support/configs/etcdQuota";
import { defragmentOrThrow, fillEtcd } from "../support/lab/fullEtcd";
import { LabCluster } from "../support/lab/labCluster";
import { loseState, recoverAndUp, runningOn } from "../support/lab/lostState";
import { OidcIssuer } from "../support/lab/oidcIssuer";
import { countReboots, offerPatches, patchedVersions, versionsOn } from "../support/lab/patches";

/** A failure without an HTTP status. Open connections end when the virtual IP address moves. */
const brokenConnection = /^\S+ [^:]+: (?!\d{3} )/;

describe("logins, patches, a defragmentation and a lost state on one cluster @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const balancers = ["lb", "lb2"];
    const masters = ["m1", "m2", "m3"];
    const nodes = [...masters, "w1"];
    const hosts = [...balancers, ...nodes];
    let declared: Partial<ClusterConfig> = {};
    let cluster: LabCluster;
    let issuer: OidcIssuer;
    let peopleKubeconfig: string;
    let reboots: () => Promise<Record<string, number>>;

    before(async () => {
        cluster = new LabCluster("operations");
        await cluster.lab.up(hosts);
        issuer = await OidcIssuer.beside(cluster);
        reboots = await countReboots(cluster.lab, hosts);
        up({
            ...cluster.behindSecondLoadBalancer(),
            endpoint: undefined,
            virtualIp: { address: cluster.lab.host("lb").address.replace(/\d+$/, "100"), failover: "relaxed" },
            profile: "cis",
        });
        cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=word=unmistakable");
    });
    after(async () => {
        await issuer?.stop();
        await cluster?.remove();
    });

    it("lets an administrator log in after 'oidc' is added, without failed requests", async () => {
        await cluster.underWrites(() => up({ oidc: [issuer.settings] }));
        peopleKubeconfig = cluster.stack.output("oidcKubeconfig");
        administratorReadsSecret();
    });

    it("patches and reboots each host once, and loses no acknowledged write", async () => {
        await Promise.all(hosts.map((host) => offerPatches(cluster.lab, host)));
        await cluster.underWrites(() => up({ maintenance: { generation: 1 } }), undefined, brokenConnection);
        await eachHostHasRebootedOnce();
        for (const node of nodes) {
            assert.equal(await versionsOn(cluster.lab, node), patchedVersions, node);
        }
    });

    it("warns of etcd's size, and defragments it without failed requests", async () => {
        const warning = /its etcd database uses \d\d %/;
        await fillEtcd(cluster, "m1", "history", 82);
        assert.match(cluster.stack.status().output, warning);
        await cluster.underWrites(() => defragmentOrThrow(cluster));
        assert.doesNotMatch(cluster.stack.status().output, warning);
    });

    it("gets a new state without failed requests, restarts or another round of patches", async () => {
        const running = await runningOn(cluster, nodes);
        await cluster.underWrites(() => {
            loseState(cluster.stack);
            assert.doesNotMatch(recoverAndUp(cluster.stack), /Maintenance round/);
        });
        assert.deepEqual(await runningOn(cluster, nodes), running);
        await eachHostHasRebootedOnce();
    });

    it("is healthy, still accepts people's kubeconfig, and plans no changes", async () => {
        await cluster.consistsOf(masters, ["w1"]);
        assert.doesNotMatch(cluster.kubectl("get", "nodes"), /SchedulingDisabled/);
        administratorReadsSecret();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function up(changes: Partial<ClusterConfig>): void {
        declared = { ...declared, ...changes };
        cluster.stack.configure({ cluster: withQuota(cluster.config(masters, ["w1"], declared), 64) });
        cluster.stack.upOrThrow();
    }

    function administratorReadsSecret(): void {
        const word = issuer.kubectl(peopleKubeconfig, "alice", "get", "secret/kept", "--output=jsonpath={.data.word}");
        assert.equal(word, btoa("unmistakable"));
    }

    async function eachHostHasRebootedOnce(): Promise<void> {
        assert.deepEqual(await reboots(), Object.fromEntries(hosts.map((host) => [host, 1])));
    }
});
