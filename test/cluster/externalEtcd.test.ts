import { strict as assert } from "node:assert";
import { TestStack } from "../support/engine/stack";
import { told } from "../support/engine/told";
import { ExternalEtcdCluster } from "../support/lab/externalEtcdCluster";

describe("members of an external etcd @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: ExternalEtcdCluster;

    before(async () => {
        cluster = new ExternalEtcdCluster("etcd");
        await cluster.lab.up(["lb", "m1", "m2", "w1", "w3", "e1", "e2", "e3", "m4", "m5"]);
    });
    after(() => cluster?.remove());

    it("creates a cluster with three etcd members, two masters and a worker", async () => {
        cluster.declare(["m1", "m2"], ["e1", "e2", "e3"]);
        cluster.stack.upOrThrow();
        await cluster.consistsAsDeclared();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("passes kubeadm's end-to-end suite", async () => {
        const { status, output } = await cluster.kubeadmSuite("m1");
        assert.equal(status, 0, output);
        assert.match(output, /Ran 35 of \d+ Specs/);
    });

    it("keeps the etcd CA key off all hosts, and other private keys readable only by root", async () => {
        for (const host of ["lb", "m1", "m2", "w1", ...cluster.members]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "find / -xdev \\( -path /proc -o -path /sys -o -path /media -o -path /var/lib/containerd \\) -prune -o -type f -print0 |" +
                    " xargs -0 grep -l --text -e 'PRIVATE KEY-----' 2>/dev/null | xargs -r stat --format='%a %n' | sort",
            );
            const keys = stdout
                .split("\n")
                .filter((line) => /\/etc\/kubernetes|\/run\/|\/var\/lib\/kubelet/.test(line));
            assert.deepEqual(
                keys.filter((line) => !line.startsWith("600 ")),
                [],
                host,
            );
            assert.doesNotMatch(stdout, /etcd\/ca\.key/, host);
            if (cluster.members.includes(host)) {
                assert.deepEqual(
                    keys.map((line) => line.split(" ")[1]),
                    ["healthcheck-client", "peer", "server"].map((name) => `/etc/kubernetes/pki/etcd/${name}.key`),
                );
            }
        }
    });

    it("refuses a copied stack because of its cluster ID, even with 'reset: true'", async () => {
        const copy = new TestStack("copy");
        const hosts = cluster.members.map((name) => ({ name, host: cluster.addressOf(name), reset: true }));
        copy.configure({ cluster: cluster.config(["m4"], ["w3"], { etcd: { topology: "external", hosts } }) });
        assert.match(copy.up().output, /e1: step prepare failed: this host is node e1 of another cluster/);
        await cluster.consistsAsDeclared();
        copy.destroyOrThrow();
        copy.remove();
        await cluster.consistsAsDeclared();
    });

    it("removes a member whose join was interrupted, if its host is taken out again", async () => {
        const before = cluster.members;
        cluster.declare(cluster.masters, [...cluster.members, "e4"]);
        await cluster.upCutOff(cluster.labHost("e4"), "join-etcd", "joins etcd as a learner");
        cluster.declare(cluster.masters, before);
        cluster.stack.upOrThrow();
        await cluster.consistsAsDeclared();
    });

    it("grows from three etcd members to five without failed requests", async () => {
        cluster.declare(cluster.masters, [...cluster.members, "e4", "e5"]);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        await cluster.consistsAsDeclared();
    });

    it("refuses to remove an unreachable etcd member that is not marked lost", async () => {
        await cluster.lab.crash("e1");
        const before = await cluster.etcdMembers("e2");
        cluster.declareWithout("e1");
        assert.match(cluster.stack.up().output, /should leave etcd, but does not answer/);
        assert.deepEqual(await cluster.etcdMembers("e2"), before);
    });

    it("shrinks from five etcd members, one of them lost, while settings change, without failed requests", async () => {
        cluster.useAllMembers();
        const changed = { kubeletConfiguration: { maxPods: 99 } };
        cluster.declare(cluster.masters, ["e1", "e2", "e3", "e4"], { e1: { lost: true } }, changed);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        cluster.declareWithout("e1");
        cluster.stack.upOrThrow();
        await cluster.consistsAsDeclared();
        await cluster.lab.crash(cluster.labHost("e4"));
    });

    it("replaces a lost etcd member without failed requests", async () => {
        cluster.useAllMembers();
        const dead = cluster.members.includes("e4") ? "e4" : "e1";
        cluster.declare(cluster.masters, [...new Set([dead, "e2", "e3", "e5"])], { [dead]: { lost: true } });
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        cluster.declareWithout(dead);
        cluster.stack.upOrThrow();
        await cluster.consistsAsDeclared();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("wipes a lost member's host that is back only with 'reset: true'", async () => {
        await cluster.lab.start("e1");
        cluster.declare(cluster.masters, [...cluster.members, "e1"]);
        assert.match(
            cluster.stack.up().output,
            /etcd has removed the member of this host[\s\S]*what to do: set 'reset: true' on it/,
        );
        cluster.declare(cluster.masters, cluster.members, { e1: { reset: true } });
        cluster.stack.upOrThrow();
        await cluster.consistsAsDeclared();
        cluster.declareWithout("e1");
        cluster.stack.upOrThrow();
    });

    it("does not initialize etcd again after an update from version 0.1.0", async () => {
        const [wantedMasters, wantedMembers] = [cluster.masters, cluster.members];
        await cluster.leaveAsVersion010();
        cluster.declare([...cluster.masters].reverse(), [...cluster.members].reverse());
        assert.match(told(cluster.stack.plan()), /^update kubeadm-ha:index:HostStep \S+-etcd-found/m);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        cluster.declare(wantedMasters, wantedMembers);
        await cluster.consistsAsDeclared();
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
