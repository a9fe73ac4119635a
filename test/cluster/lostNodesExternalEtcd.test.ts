import { setTimeout as sleep } from "node:timers/promises";
import { withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";

describePart("lost nodes of a cluster with external etcd", withExternalEtcd(["m1", "m2", "w1", "w2"]), () => {
    it("are removed through a host that joins as a master", async () => {
        await cluster.lose("m1", "w2");
        await sleep(5000); // the load balancer has to notice it
        cluster.noticesLossOf("m1", "w2");
        await cluster.add("m3");
        cluster.change({ masters: [...cluster.settings.masters].reverse() });
        cluster.upWithHosts({ m1: { lost: true }, w2: { lost: true } });
        cluster.upWithHosts({ m1: null, w2: null });
        await cluster.isSettled();
    });
});
