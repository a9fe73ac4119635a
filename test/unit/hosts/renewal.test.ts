import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a master's own renewal", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        host.write(
            "etc/kubeadm-ha/host.conf",
            "NODE_NAME=m1 ROLE=master ETCD=stacked ENDPOINT=here RENEWAL_SECONDS=3000",
        );
        host.write("var/lib/kubeadm-ha/joined", "id m1\n");
        for (const name of ["ca", "front-proxy-ca", "etcd/ca"]) {
            host.write(`etc/kubernetes/pki/${name}.key`, "key");
        }
    });
    afterEach(() => host.remove());

    /** Runs the step with certificates that have so many seconds left, and returns what it has done. */
    function renew(left: number, changes = "") {
        host.write("done", "");
        const { status } = host.run(
            ["certificates/renewal", "control-plane/restart", "control-plane/traffic"],
            `for each in keep_files forget_kept_files start_guard end_guard put_back_lost_files find_etcd no_other_member_is_dead ill_masters \\
                control_plane_healthy kubelet_certificate_valid mend_expired_certificates wait_for_control_plane; do eval "$each() { :; }"; done
            left=${left}
            first_end() { echo $(($(date +%s) + left)); }
            systemctl() { echo enabled; }
            hold_restart_lock() { echo locks >>done; }
            renew_certificates() { left=9000 && echo renews >>done; }
            stop_containers_of() { echo "restarts \${*:2}" >>done; }
            kube() { cat >event; }
            ${changes}
            . scripts/steps/renew.sh`,
        );
        return { status, done: host.read("done").split("\n").filter(Boolean) };
    }

    const restart = "restarts kube-apiserver kube-controller-manager kube-scheduler";
    const renewed = { status: 0, done: ["locks", "renews", restart] };
    const failure = "var/lib/kubeadm-ha/renewal-failure";

    it("begins in the last third, under the lock, and leaves etcd running", () => {
        assert.deepEqual(renew(3100), { status: 0, done: [] });
        assert.deepEqual(renew(2900), renewed);
    });

    it("waits for a master that is down and reports that, but does not expire with it", () => {
        const ill = "ill_masters() { echo m3; }";
        assert.deepEqual(renew(2900, ill), { status: 1, done: ["locks"] });
        assert.equal(host.read(failure), "the master m3 is not Ready\n");
        assert.match(JSON.parse(host.read("event")).message, /could not be renewed: the master m3 is not Ready/);
        assert.deepEqual(renew(1400, ill), renewed);
        assert.ok(!host.has(failure));
    });

    it("leaves a run alone while there is time", () => {
        host.write("var/log/kubeadm-ha/prepare.log", "");
        assert.deepEqual(renew(2900), { status: 0, done: [] });
        assert.deepEqual(renew(1400), renewed);
    });

    it("restarts the control plane after it was killed with new files", () => {
        renew(2900, "stop_containers_of() { kill -KILL $$; }");
        assert.deepEqual(renew(9000), { status: 0, done: ["locks", restart] });
        assert.deepEqual(renew(9000), { status: 0, done: [] });
    });

    it("restarts nothing without a CA's key, or if kubelet is disabled", () => {
        assert.deepEqual(renew(100, "systemctl() { echo disabled; }"), { status: 0, done: [] });
        host.write("etc/kubernetes/pki/etcd/ca.key", "");
        assert.deepEqual(renew(100), { status: 1, done: [] });
    });
});
