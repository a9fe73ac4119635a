import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("cluster configuration", () => {
    it("derives the endpoint from the load balancer", () => {
        assert.equal(planCluster(smallCluster()).endpoint, "192.0.2.10:6443");
        assert.equal(
            planCluster(smallCluster({ loadBalancer: { host: "2001:db8::1", port: 443 } })).endpoint,
            "[2001:db8::1]:443",
        );
        assert.equal(planCluster(smallCluster({ endpoint: "api.example.com:6443" })).endpoint, "api.example.com:6443");
    });

    it("uses the first masterCount masters, or all if it is not set", () => {
        const names = (count?: number) => planCluster(smallCluster(), count).masters.map(({ name }) => name);
        assert.deepEqual(names(), ["m1", "m2", "m3"]);
        assert.deepEqual(names(1), ["m1"]);
    });

    it("excludes hosts that are marked lost, and lists them", () => {
        const masters = smallCluster().masters.map((master) => ({ ...master, lost: master.name === "m2" }));
        const plan = planCluster(smallCluster({ masters }));
        assert.deepEqual(
            plan.masters.map(({ name }) => name),
            ["m1", "m3"],
        );
        assert.deepEqual(plan.lost, [
            { name: "m2", role: "master", host: "192.0.2.12", nodeIp: undefined, revoked: false },
        ]);
    });

    it("uses the cluster's SSH settings unless a host overrides them", () => {
        const [m1] = smallCluster().masters;
        const plan = planCluster(smallCluster({ ssh: { user: "ops" }, masters: [{ ...m1, ssh: { port: 2222 } }] }));
        assert.deepEqual({ ...plan.ssh, ...plan.masters[0].ssh }, { user: "ops", port: 2222 });
    });

    describe("with a likely mistake", () => {
        const warnings = (changes: Partial<ClusterConfig>, count?: number) =>
            planCluster(smallCluster(changes), count).warnings;

        it("warns about an even number of masters", () => {
            assert.deepEqual(warnings({}, 2), [
                "2 masters tolerate the loss of 0, the same as 1: etcd needs more than half of its members. Use 1 or 3",
            ]);
            assert.deepEqual(warnings({}, 3), []);
            assert.deepEqual(warnings({}, 1), []);
        });

        it("does not warn about an even number of masters with external etcd", () => {
            const etcd = { topology: "external" as const, hosts: [{ name: "e1", host: "192.0.2.31" }] };
            assert.deepEqual(warnings({ etcd }, 2), []);
        });

        it("warns if a lost master leaves an even number of masters", () => {
            const masters = smallCluster().masters.map((master) => ({ ...master, lost: master.name === "m2" }));
            assert.match(warnings({ masters })[0], /^2 masters tolerate/);
        });

        it("warns if the endpoint is not the load balancer, or is one of several masters", () => {
            assert.deepEqual(warnings({ endpoint: "198.51.100.1:6443" }), [
                "cluster.endpoint: 198.51.100.1:6443 is not the address of the load balancer, 192.0.2.10; this works only if it forwards to the load balancer",
            ]);
            assert.deepEqual(warnings({ endpoint: "192.0.2.11:6443", loadBalancer: undefined }), [
                "cluster.endpoint: 192.0.2.11:6443 is the address of m1; if that host fails, the cluster is unreachable, even if other masters run",
            ]);
            assert.deepEqual(warnings({ endpoint: "api.example.com:443" }), []);
        });

        it("warns if there is no worker, and the taints of all masters keep pods away", () => {
            const [m1, ...others] = smallCluster().masters;
            const withFirst = (changes: object) =>
                warnings({ workers: [], network: { cni: "none" }, masters: [{ ...m1, ...changes }, ...others] });
            assert.match(withFirst({}).join(), /^cluster.workers: there is none, .*'taints: \[\]'/);
            assert.equal(withFirst({ taints: [{ key: "a", effect: "NoExecute" }] }).length, 1);
            assert.deepEqual(withFirst({ taints: [] }), []);
            assert.deepEqual(withFirst({ taints: [{ key: "a", effect: "PreferNoSchedule" }] }), []);
            assert.deepEqual(withFirst({ adopt: true }), []);
            const managed = { workers: [], network: { cni: "none" }, adoption: "managed" } as const;
            assert.match(warnings(managed).join(), /^cluster.workers: there is none, .*'taints: \[\]'/);
        });

        it("warns if the bundle folder has the name of a different version", () => {
            const bundle = (folder: string) =>
                warnings({ packages: { source: "bundle", url: `file:///media/kubeadm-ha/${folder}` } });
            assert.deepEqual(bundle("1.35.4"), [
                "cluster.packages.url: file:///media/kubeadm-ha/1.35.4 seems to contain Kubernetes 1.35.4, but cluster.kubernetesVersion is 1.37.2",
            ]);
            assert.deepEqual(bundle("1.37.2"), []);
        });
    });

    it("only warns of hosts inside the pod network of a cluster that runs already", () => {
        const planned = (adopt) =>
            planCluster(
                smallCluster({
                    masters: [{ name: "m1", host: "192.168.1.11", adopt }],
                    network: { cni: "none", podSubnet: "192.168.0.0/16" },
                }),
            );
        assert.match(planned(true).warnings.join(), /192.168.0.0\/16 contains the host at 192.168.1.11/);
        assert.throws(() => planned(false), /192.168.1.11 is inside cluster.network.podSubnet/);
    });
});
