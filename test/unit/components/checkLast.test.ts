import { strict as assert } from "node:assert";
import { findingsOf } from "../../../components/cluster/phases/checkLast";

describe("the findings at the end of a run", () => {
    const balancer = (name, hasVirtualIp) => ({
        name,
        role: "load-balancer",
        membership: "joined",
        loadBalancer: { hasVirtualIp, backends: [], down: [], forwards: true },
        stoppedUnits: [],
        disabledUnits: [],
        faults: [],
        differences: [],
    });
    const ofCluster = (hosts, leaving) =>
        findingsOf({ virtualIp: "192.0.2.100", hosts, unknownNodes: [], unknownMembers: [] }, [leaving])
            .filter(({ name }) => name === "")
            .map(({ words }) => words);
    const lb1 = { name: "lb1", role: "load-balancer" };

    it("say that nobody has the virtual IP address, unless a load balancer leaves that may have it", () => {
        const hosts = [balancer("lb2", false)];
        assert.deepEqual(ofCluster(hosts, { name: "w1", role: "worker" }), [
            "no load balancer has the virtual IP address 192.0.2.100",
        ]);
        assert.deepEqual(ofCluster(hosts, lb1), []);
    });

    it("name two holders also if a load balancer leaves", () => {
        assert.deepEqual(ofCluster([balancer("lb2", true), balancer("lb3", true)], lb1), [
            "lb2 and lb3 have the virtual IP address 192.0.2.100",
        ]);
    });
});
