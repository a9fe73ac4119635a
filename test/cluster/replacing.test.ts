import { strict as assert } from "node:assert";
import { five, type Masters, ScalingCluster, workers } from "../support/lab/scalingCluster";

describe("replacing masters @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: ScalingCluster;

    before(async () => {
        cluster = new ScalingCluster("replacing");
        await cluster.create(["m1", "m2", "m5"]);
    });
    after(() => cluster?.remove());

    it("refuses to remove a running master that is marked lost", async () => {
        cluster.declare(["m1", "m2", "m5"], { m1: { lost: true } });
        assert.match(cluster.stack.up().output, /m1 is declared lost, but (its node is Ready|its etcd member answers)/);
    });

    it("refuses to add a master while another is unreachable and not marked lost", async () => {
        await cluster.lab.crash("m2");
        await cluster.refusesAndTouchesNothing(
            ["m1", "m2", "m3", "m5"],
            /etcd accepts no new member while one is down, and the member of m2 does not answer(.*\n)*.*'lost: true'/,
        );
    });

    it("replaces a lost master in one run, and removes its etcd member first", async () => {
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/m2", "--timeout=120s");
        cluster.declare(["m1", "m2", "m3", "m5"], { m2: { lost: true } });
        await cluster.underWrites(() => cluster.stack.upOrThrow(), "m5");
        await cluster.consistsOf(["m1", "m3", "m5"], workers);
        cluster.declare(["m1", "m3", "m5"]);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses a removed host until 'reset: true' is set", async () => {
        await cluster.lab.start("m2");
        cluster.declare(["m1", "m2", "m3", "m5"]);
        assert.match(cluster.stack.up().output, /this host was node m2 of the cluster, and the cluster has removed it/);
        cluster.declare(["m1", "m2", "m3", "m5"], { m2: { reset: true } });
        cluster.stack.upOrThrow();
        await cluster.consistsOf(["m1", "m2", "m3", "m5"], workers);
    });

    it("refuses a host of another cluster until 'reset: true' is set", async () => {
        await cluster.lab.ssh(
            "m4",
            "mkdir -p /etc/kubernetes/manifests && echo {} > /etc/kubernetes/manifests/kube-apiserver.yaml",
        );
        await cluster.refusesAndTouchesNothing(
            five,
            /m4.*: step prepare failed: this host belongs to a cluster that kubeadm-ha did not create/,
        );
        cluster.declare(five, { m4: { reset: true } });
        // On a node of another cluster, nothing tells the files of other programs from that cluster's.
        assert.match(cluster.stack.upOrThrow().output, /m4: removes these files, with a backup in .*87-podman/);
        await cluster.consistsOf(five, workers);
        const { stdout } = await cluster.lab.ssh("m4", "tar -xOPf /var/lib/kubeadm-ha/removed-files.tar");
        assert.equal(stdout, "precious\n");
    });

    it("refuses a different host under the name of an existing node", async () => {
        cluster.declare(five);
        const { masters, workers: both = [], ...rest } = cluster.config(five, workers);
        const elsewhere = (hosts: Masters, name: string) =>
            hosts.map((host) => (host.name === name ? { ...host, host: both[1].host } : host));
        const withWorker = { ...rest, masters, workers: elsewhere(both.slice(0, 1), "w1") };
        cluster.stack.configure({ cluster: withWorker });
        assert.match(
            cluster.stack.up().output,
            /this host is node w2 of the cluster, and the configuration calls it w1/,
        );
        cluster.declare(five, {}, ["w1"]);
        cluster.stack.upOrThrow();
        cluster.stack.configure({ cluster: withWorker });
        assert.match(
            cluster.stack.up().output,
            /This host has not joined the cluster: it was reinstalled, or its name belongs to a different host/,
        );
        cluster.declare(five, {}, ["w1"]);
        cluster.stack.upOrThrow();
        cluster.stack.configure({
            cluster: { ...rest, masters: elsewhere(masters, "m5"), workers: both.slice(0, 1) },
        });
        assert.match(cluster.stack.up().output, /step prepare failed: there is data of another etcd/);
        await cluster.lab.ssh("w2", "mv /var/lib/etcd/default /root");
        assert.match(
            cluster.stack.up().output,
            /This host has not joined the cluster: it was reinstalled, or its name belongs to a different host/,
        );
        await cluster.lab.ssh("w2", "mv /root/default /var/lib/etcd");
    });

    it("replaces a master in one run: the new one joins before the old one leaves", async () => {
        const four = five.slice(1);
        cluster.declare(four, {}, ["w1"]);
        await cluster.underWrites(() => cluster.stack.upOrThrow(), "m4");
        cluster.declare(["m1", ...four.slice(0, -1)], {}, ["w1"]);
        await cluster.underWrites(() => cluster.stack.upOrThrow(), "m4");
        await cluster.consistsOf(five.slice(0, -1), ["w1"]);
    });

    it("refuses to remove a running master if etcd would lose its quorum", async () => {
        cluster.declare(five, {}, []);
        cluster.stack.upOrThrow();
        await cluster.lab.crash("m4");
        await cluster.lab.crash("m5");
        await cluster.refusesAndTouchesNothing(
            ["m2", "m3", "m4", "m5"],
            /without m1 etcd would lose its quorum: of the 4 masters that stay, 2 are healthy and 3 are needed/,
            [],
        );
    });

    it("refuses to shrink from five masters to two if one of the two is unreachable", () =>
        cluster.refusesAndTouchesNothing(["m1", "m4"], /m5 should leave the cluster, but does not answer/, []));

    it("asks for 'lost: true' if the entry of an unreachable master is deleted", () =>
        cluster.refusesAndTouchesNothing(
            ["m1", "m2", "m3", "m4"],
            /m5 should leave the cluster, but does not answer(.*\n)*.*put its entry back into the configuration with 'lost: true'/,
            [],
        ));

    it("destroys the cluster in one run without any API server, and leaves clean hosts", async () => {
        await cluster.lab.start("m4");
        await cluster.lab.start("m5");
        for (const name of five) {
            await cluster.lab.ssh(
                name,
                "rm /etc/kubernetes/manifests/*.yaml; pkill -9 -x kube-apiserver; pkill -9 -x etcd; true",
            );
        }
        cluster.stack.destroyOrThrow();
        for (const name of five) {
            const { stdout } = await cluster.lab.ssh(
                name,
                "ls /etc/kubernetes /var/lib/etcd; iptables-save | grep -c KUBE-; systemctl is-active kubelet; true",
            );
            assert.doesNotMatch(stdout, /\.conf|member|^active|^[1-9]/m, `${name}: ${stdout}`);
        }
    });

    it("keeps files of other programs: etcd data, networks and static pods", () =>
        cluster.hasFilesOfOthers(["m1", "w2"]));
});
