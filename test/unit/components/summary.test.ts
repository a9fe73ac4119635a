import { strict as assert } from "node:assert";
import { findPrevious } from "../../../components/cluster/clusterPast";
import {
    encryptionMessages,
    encryptionReminders,
    endpointMessages,
    summary,
} from "../../../components/cluster/plan/summary";
import { checkVersion } from "../../../components/cluster/plan/versionSkew";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { previousWith, stateOf } from "../../support/previousState";

describe("summary of a run", () => {
    const all = ["m1", "m2", "m3", "w1"];
    const said = (state, aliases?, config = smallCluster()) =>
        summary(planCluster(config), findPrevious(state, "prod", planCluster(config), aliases), "m2");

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
        assert.match(said(stateOf("earlier", all), [{ name: "earlier" }]), /No host joins or leaves/);
    });

    it("tells the two runs that encrypt a running cluster", () => {
        const plan = planCluster(smallCluster());
        const phase = (generation: number) => ({ resources: ["secrets"], generation });
        const told = (from, to) =>
            encryptionMessages(plan, { ...previousWith(all), encryptionPhase: from }, { encryption: to }).join();
        assert.match(told(undefined, phase(0)), /plain text\. .* one at a time .* run 'pulumi up' again/);
        assert.match(told(phase(0), phase(1)), /All Secrets are encrypted in this run/);
        assert.equal(told(undefined, phase(1)) + told(phase(1), phase(1)), "");
    });

    it("reminds of 'encryption: false' in the upgrade that makes it needless", () => {
        const told = (from, kubernetesVersion) =>
            encryptionReminders(smallCluster({ kubernetesVersion, encryption: false }), [from]);
        assert.match(told("1.33.4", "1.34.3").join(), /remove 'encryption: false'/);
        assert.deepEqual([...told("1.32.1", "1.33.4"), ...told("1.34.3", "1.35.4")], []);
    });

    it("invents no host after 'reset: true'", () => {
        assert.match(said(stateOf("prod", all, { "w1-check-join": {} })), /No host joins or leaves/);
        assert.match(said(stateOf("prod", [...all, "w1-check"])), /w1-check leaves/);
    });

    it("names a new endpoint, and other backends of the user's load balancer", () => {
        const plan = planCluster(smallCluster({ loadBalancer: undefined, endpoint: "new.test:6443" }));
        assert.deepEqual(endpointMessages(plan, previousWith(all)), []);
        const messages = endpointMessages(plan, { ...previousWith(["m1"]), endpoint: "old.test:6443" });
        assert.match(messages.join(), /must forward to 192.0.2.11:6443, .*from old.test:6443 to new.test:6443/);
    });

    it("refuses unsupported versions, but lets an unfinished upgrade go on or back", () => {
        const check = (kubernetesVersion, ...versions) => {
            const nodes = versions.map((one, index) => [`m${index + 1}-node`, { update: `/step maintain ${one} x` }]);
            return checkVersion(
                planCluster(smallCluster({ kubernetesVersion })),
                previousWith(all, Object.fromEntries(nodes)),
            ).join();
        };
        assert.equal(check("1.37.2", "1.37.2"), "");
        assert.throws(() => check("1.37.2", "1.35.4"), /one minor version at a time/);
        assert.throws(() => check("1.36.3", "1.37.2", "1.37.2"), /does not support downgrades/);
        assert.match(check("1.37.2", "1.37.2", "1.36.3"), /^Kubernetes 1.36.3 to 1.37.2: programs/);
        assert.match(check("1.36.3", "1.37.2", "1.36.3"), /^Kubernetes 1.37.2 to 1.36.3: .* go back/);
    });
});
