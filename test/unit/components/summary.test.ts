import { strict as assert } from "node:assert";
import { stepsInState } from "../../../components/cluster/stepsInState";
import { adviceForNewCluster, summary } from "../../../components/cluster/summary";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { commandType } from "../../../components/pulumi/pluginTypes";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

function stateOf(cluster, hosts) {
    const urn = (type, name) => `urn:pulumi:s::p::${clusterType}$${type}::${cluster}-${name}`;
    const steps = ["first-master-found", ...hosts.map((host) => `${host}-join`)];
    return {
        [`urn:pulumi:s::p::${clusterType}::${cluster}`]: {},
        [urn("random:index/randomUuid:RandomUuid", "id")]: { outputs: { result: `id of ${cluster}` } },
        ...Object.fromEntries(steps.map((step) => [urn(commandType, step), {}])),
    };
}

describe("summary of a run", () => {
    const all = ["m1", "m2", "m3", "w1"];
    const said = (state, id?, config = smallCluster()) =>
        summary(planCluster(config), stepsInState(state, "prod", id), "m2");

    it("names the version, the endpoint, and each host of a new cluster once", () => {
        assert.equal(
            said({}),
            `Kubernetes ${smallCluster().kubernetesVersion} at 192.0.2.10:6443, with 3 masters and 1 worker. m2 runs kubeadm init. m1, m3, w1 join.`,
        );
    });

    it("names the hosts that join and leave", () => {
        assert.match(said(stateOf("prod", ["m1", "m2", "w1", "w2", "w3"])), /worker\. m3 joins\. w2, w3 leave\.$/);
    });

    it("tells adopted hosts from new ones", () => {
        const masters = smallCluster().masters.map((master) => ({ ...master, adopt: true }));
        const config = smallCluster({ masters, network: { cni: "none" } });
        assert.match(said({}, undefined, config), /worker\. m1, m2, m3 are adopted\. w1 joins\.$/);
    });

    it("ignores another cluster with a longer name, and follows a renamed one", () => {
        assert.match(said({ ...stateOf("prod", all), ...stateOf("prod-eu", ["m9"]) }), /No host joins or leaves/);
        assert.match(said(stateOf("earlier", all), "id of earlier"), /No host joins or leaves/);
    });

    it("advises encryption and the audit log only for a new cluster that has not decided", () => {
        assert.match(adviceForNewCluster(smallCluster(), []).join(), /encryption: \{\}.*audit: "metadata"/);
        assert.deepEqual(adviceForNewCluster(smallCluster({ encryption: false, audit: "metadata" }), []), []);
        assert.deepEqual(adviceForNewCluster(smallCluster(), stepsInState(stateOf("prod", all), "prod")), []);
    });
});
