import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("the update of kubeadm's add-ons", () => {
    /** The step changes nothing here, as when kubeadm has begun CoreDNS's rollout with the last master. */
    function followAddons(printReadyReplicas, rolloutStatus, isRolledBack = false) {
        const host = new HostFolder();
        try {
            host.write("etc/kubeadm-ha/host.conf", "");
            host.write("etc/kubernetes/admin.conf", "");
            const result = host.run(
                ["core/receive", "node/kubectl", "control-plane/way-back"],
                `receive_files() { :; }
                wait_for_api_server() { :; }
                is_rolled_back() { ${isRolledBack}; }
                another_master_is_older() { :; }
                new_kubeadm() { :; }
                kube() { if [[ $* == *readyReplicas* ]]; then ${printReadyReplicas}; fi; }
                kube_within() { echo "$*" >waited; return ${rolloutStatus}; }
                . scripts/steps/follow-addons.sh`,
            );
            assert.equal(result.status, 0, result.stderr);
            return { said: result.stderr, waited: host.has("waited") ? host.read("waited") : "" };
        } finally {
            host.remove();
        }
    }

    it("waits for CoreDNS's rollout, so that no drain evicts its last ready replica", () => {
        const { said, waited } = followAddons("echo 1", 0);
        assert.match(waited, /rollout status deployment\/coredns/);
        assert.doesNotMatch(said, /warning/);
    });

    it("also waits if the replicas cannot be read", () => {
        assert.match(followAddons("false", 0).waited, /rollout status/);
    });

    it("only warns if the rollout does not end", () => {
        assert.match(followAddons("echo 1", 124).said, /warning: CoreDNS .*describe pods/);
    });

    it("also only warns in a rollback, whose new pods may get no network until the nodes are back", () => {
        assert.match(followAddons("echo 1", 124, true).said, /warning: CoreDNS/);
    });

    it("does not wait if no replica is ready, as without a pod network", () => {
        assert.equal(followAddons("true", 0).waited, "");
    });
});
