import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { sshEndpoints } from "../../../config/ssh/sshEndpoint";
import { smallCluster } from "../../support/configs/examples";

describe("paths of hosts in messages about SSH", () => {
    it("count the lost hosts before them", () => {
        const hosts = (prefix: string, net: number) =>
            [1, 2, 3, 4].map((n) => ({ name: `${prefix}${n}`, host: `192.0.2.${net + n}`, lost: n === 1 }));
        const endpoints = sshEndpoints(planCluster(smallCluster({ masters: hosts("m", 10), workers: hosts("w", 20) })));
        assert.deepEqual(
            ["m4", "w2", "lb"].map((name) => endpoints.get(name)?.path),
            ["cluster.masters[3]", "cluster.workers[1]", "cluster.loadBalancer"],
        );
    });
});
