import { strict as assert } from "node:assert";
import { availabilityWarnings } from "../../../components/adoption/availability";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { pairCluster, smallCluster } from "../../support/configs/examples";

describe("an endpoint that is another name of a host", () => {
    const [m1, ...others] = smallCluster().masters;
    const boss = { ...m1, name: "boss.home.test" };
    const warnings = (changes: Partial<ClusterConfig>): string =>
        planCluster(smallCluster({ masters: [boss, ...others], network: { cni: "none" }, ...changes })).warnings.join(
            "\n",
        );
    const direct = (endpoint: string, first: ClusterConfig["masters"][number] = boss): string =>
        warnings({ endpoint, loadBalancer: undefined, masters: [first, ...others] });

    it("gets the warning that one master's failure stops the cluster", () => {
        const single = /is the address of (boss.home.test|m1); if that host fails, the cluster is unreachable/;
        assert.match(direct("boss.home.test:6443"), single);
        assert.match(direct("boss.home.test:6443", { ...boss, adopt: true }), single);
        assert.match(direct("cp.home.test:6443", { ...m1, host: "CP.home.test" }), single);
        assert.match(direct("[2001:db8:0::11]:6443", { ...m1, host: "2001:db8::11", nodeIp: m1.host }), single);
        assert.equal(direct("api.home.test:6443"), "");
    });

    it("gets a warning where the host's address is refused, because a name may lead elsewhere", () => {
        assert.match(direct("w1:6443"), /^cluster.endpoint: "w1:6443" is worker w1, which runs no API server/);
        assert.match(direct("boss.home.test:8443"), /whose API server listens on port 6443/);
        assert.match(warnings({ endpoint: "boss.home.test:6443" }), /is master boss.home.test, not cluster.loadBal/);
        assert.match(warnings({ endpoint: "lb:443" }), /does not have the port of cluster.loadBalancer, 6443/);
        assert.match(warnings({ loadBalancer: { host: "boss.home.test" } }), /is used by the API server of master/);
        assert.match(planCluster({ ...pairCluster(), endpoint: "m1:6443" }).warnings.join(), /not cluster.virtualIp/);
    });

    it("may be that of the load balancer, or of the node on which it runs", () => {
        assert.equal(warnings({ endpoint: "lb:6443" }), "");
        const loadBalancers = [{ name: "lb", host: "198.51.100.1", nodeIp: "192.0.2.10" }];
        assert.equal(warnings({ endpoint: "192.0.2.10:6443", loadBalancer: undefined, loadBalancers }), "");
        const onMaster = warnings({ endpoint: "boss.home.test:8443", loadBalancer: { host: m1.host, port: 8443 } });
        assert.match(onMaster, /^cluster.endpoint: \S+ is the address of boss.home.test; if that host fails[^\n]*$/);
    });

    it("may be the private address of a load balancer whose public one is for clients", () => {
        const behindNat = { endpoint: "192.0.2.10:6443", loadBalancer: { host: "198.51.100.1" } };
        assert.match(warnings(behindNat), /is not the address of the load balancer/);
        assert.equal(warnings({ ...behindNat, clientAccess: { endpoint: "198.51.100.1:6443" } }), "");
    });

    it("is found among the addresses of an adopted master with dual stack", () => {
        const plan = planCluster(smallCluster({ endpoint: "api.home.test:6443", loadBalancer: undefined }));
        const masters = plan.masters.map((master, index) => ({
            ...master,
            nodeIp: `10.0.0.${index},2001:db8::${index}`,
        }));
        assert.match(availabilityWarnings({ ...plan, masters }, ["10.0.0.1"]).join(), /leads only to m2/);
    });
});
