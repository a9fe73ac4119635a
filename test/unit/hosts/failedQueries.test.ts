import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a query of a library that fails", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    /** Returns what the script has said and run, and why it has failed. */
    function outcome(library: string, script: string): string {
        const standIns = `NODE_NAME=w1 LOST_NODE=w2 ENDPOINT=new:6443 KUBERNETES_VERSION=1.37.2
            exec 3>&1
            die() { echo "dies: $1" >&3; exit 1; }
            say() { echo "says: $*"; }
            run() { echo "runs: $*"; }
            within() { "\${@:2}"; }`;
        return host.run([library], `${standIns}\n${script}`, { env: { ROLE: "worker" } }).stdout;
    }

    it("does not let etcd 3.7 start beside members of unknown versions", () => {
        const check = (version: string) =>
            outcome("etcd/compatibility", `etcdctl() { false; }; refuse_older_members ${version}`);
        assert.match(check("3.7.0"), /^dies: etcd does not answer/);
        assert.equal(check("3.6.8"), "");
    });

    it("does not mean that a container has ended", () => {
        assert.match(outcome("node/own-containers", "ctr() { false; }; end_container one"), /tasks kill .* one/);
    });

    it("does not mean that the kubelet of another cluster has stopped", () => {
        const membership = (status: number) =>
            outcome(
                "node/state",
                `is_of_other_cluster() { true; }; systemctl() { return ${status}; }; membership_elsewhere`,
            );
        assert.deepEqual([0, 1, 3].map(membership), ["joined\n", "joined\n", "removed\n"]);
    });

    it("does not remove the control plane with the pod network", () => {
        const crictl = 'crictl() { [ "$*" = "pods --quiet" ] && echo etcd; }; remove_pod_links() { :; }';
        const words = outcome("node/node", `${crictl}; restart_pod_network`);
        assert.doesNotMatch(words, /rmp/);
        assert.match(words, /start kubelet\ndies: crictl cannot list/);
    });

    it("does not drop new arguments of kubelet", () => {
        host.write("var/lib/kubeadm-ha/former-kubelet-arguments", "");
        host.write("etc/kubeadm-ha/join.yaml", "  - name: max-pods\n");
        outcome("node/kubelet-arguments", "kubectl() { false; }; forget_equal_kubelet_arguments");
        assert.ok(host.has("var/lib/kubeadm-ha/former-kubelet-arguments"));
    });

    it("does not make an old lease prove that kubelet reaches the new endpoint", () => {
        host.write("etc/kubernetes/kubelet.conf", "  server: https://old:6443\n");
        const kube = "kube() { if [ -e asked ]; then echo 2026-01-01T00:00:00Z; else touch asked && false; fi; }";
        assert.match(outcome("node/kubelet", `${kube}; move_kubelet`), /dies: the Lease of w1 cannot be read/);
        assert.match(host.read("etc/kubernetes/kubelet.conf"), /old:6443/);
    });

    it("does not mean that no node uses a load balancer", () => {
        const script = "node_addresses() { echo 192.0.2.21; }; ss() { false; }; is_used_by_nodes || echo unused";
        assert.match(outcome("load-balancer/hand-over", script), /^dies: ss cannot list/);
    });

    it("does not mean that no client uses a removed API", () => {
        const words = outcome("control-plane/removed-apis", "kube() { false; }; report_removed_apis");
        assert.match(words, /^says: warning: .*not known/);
    });

    it("does not skip the snapshot before a change of the CAs without a word", () => {
        const script = (serves: string) => `ETCD=stacked; rm -f "$rotation_marker"
            differs_from_shared_pki() { :; }; refuse_unknown_cas() { :; }; cas_in_words() { :; }; restart_control_plane() { exit; }
            keep_snapshot() { echo "takes $1"; }; present_cas() { echo 0123456789; }; api_server_ready() { false; }; own_member_serves() { ${serves}; }
            follow_shared_pki`;
        assert.match(outcome("control-plane/ca-rotation", script("true")), /^takes before-ca-change-01234567$/m);
        assert.match(outcome("control-plane/ca-rotation", script("false")), /^says: warning: .*no snapshot/);
    });

    it("does not mean that a cluster to adopt lacks a ConfigMap, which then needs no copy", () => {
        const script = "kube_here() { false; }; has_config_map kube-system kube-proxy || echo missing";
        assert.match(outcome("adoption/inspection", script), /^dies: the ConfigMap kube-proxy/);
    });

    it("does not mean that kube-proxy restarts by itself", () => {
        const words = outcome("control-plane/paused-nodes", "kube() { false; }; has_own_rollout || echo rolls");
        assert.match(words, /^dies: the DaemonSet kube-proxy/);
    });

    it("does not mean that a new version accepts the arguments", () => {
        const script = "kubeadm_images() { echo k8s/etcd:1; }; ctr() { false; }; refuse_arguments etcd";
        assert.match(outcome("control-plane/new-arguments", script), /^says: warning: .*not known/);
    });

    describe("about a revoked node", () => {
        // Source: kubectl, pkg/cmd/auth/cani.go (RunAccessCheck)
        const failing = (pattern: string) => `kube() {
            case $* in
                ${pattern}) false ;;
                *serviceAccountName* | *metadata.name}*) echo shop web ;;
                *volumeattachments*) printf '%s\\n' one two ;;
                *can-i*--all-namespaces) echo no && false ;;
                *can-i*) echo yes ;;
            esac
        }`;
        const secrets = (pattern: string) =>
            outcome("control-plane/revoked-node", `${failing(pattern)}; name_readable_secrets`);

        it("does not shorten the list of Secrets to replace", () => {
            assert.match(secrets("nothing"), /could read: all of shop\n/);
            for (const pattern of ["*volumeattachments*", "*persistentvolume?one*", "*AccountName*", "*can-i*"]) {
                assert.match(secrets(pattern), /^dies: /, pattern);
            }
        });

        it("does not leave its pods, and so their tokens", () => {
            const deleted = (pattern: string) =>
                outcome("control-plane/revoked-node", `${failing(pattern)}; delete_pods_of_revoked`);
            assert.match(deleted("nothing"), /^runs: .*--namespace shop delete pod web .*\n$/);
            assert.match(deleted("*"), /^dies: the pods of w2 cannot be read/);
        });
    });
});
