import { strict as assert } from "node:assert";
import { hostSettings } from "../../../components/hostFiles/hostSettings";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, pairCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

describe("what a former cluster has left", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    describe("on a node", () => {
        function found(script: string, env: Record<string, string> = {}): string {
            const { status, stdout, stderr } = host.run(["system/needs"], script, {
                env: { ROLE: "worker", NODE_NAME: "w1", LC_ALL: "C", ...env },
            });
            assert.equal(status, 0, stderr);
            return stdout.replaceAll(host.path, "");
        }

        it("is red if containerd would prefer its network to the add-on's", () => {
            for (const name of ["10-containerd-net.conflist", "05-cilium.conflist.bak", "87-podman.conflist"]) {
                host.write(`etc/cni/net.d/${name}`, "");
            }
            assert.match(
                found("check_former_networks", { CNI_FILE: "10-flannel.conflist" }),
                /^red\tpods would get their network from \S+10-containerd-net.conflist instead.*\nyellow.*bak.*podman/,
            );
            assert.match(found("check_former_networks", { CNI_FILE: "05-cilium.conflist" }), /^yellow.*\n$/);
            assert.match(found("check_former_networks"), /^yellow.*\n$/);
        });

        it("is red for the links of a pod network, and yellow for those of Calico's pods", () => {
            const withLink = (name: string) => {
                host.write(`sys/class/net/${name}`, "");
                return found("check_former_links");
            };
            assert.equal(withLink("cni01"), "");
            assert.match(withLink("cali0123456789a"), /^yellow\t.*former cluster: cali0123456789a\t/);
            assert.match(withLink("cilium_vxlan"), /^red\t.*cilium_vxlan/);
        });

        it("is red for arguments of kubelet that fit only that cluster", () => {
            const withArguments = (text: string) => {
                host.write("etc/systemd/system/kubelet.service.d/20-old.conf", host.relocate(text));
                return found("hostname() { echo 192.0.2.21; }; check_former_services");
            };
            const extra = (words: string) => withArguments(`Environment="KUBELET_EXTRA_ARGS=--v=2 ${words}"\n`);
            for (const argument of [
                "--root-dir=/data",
                "--hostname-override old",
                "--node-ip=192.0.2.2",
                "--container-runtime-endpoint=unix:///var/run/cri-dockerd.sock",
            ]) {
                assert.match(extra(argument), /^red\t\S+20-old.conf sets --.*\tremove the argument\n$/, argument);
            }
            assert.equal(extra("--hostname-override=W1 --node-ip=192.0.2.21,2001:db8::21 --node-ip=::"), "");
            assert.equal(extra("--container-runtime-endpoint=unix:///run/containerd/containerd.sock"), "");
            assert.equal(extra("--hostname-override=%H --root-dir=/var/lib/kubelet"), "");
            assert.equal(withArguments("# --root-dir=/data\n"), "");
        });

        it("is only a warning of the step if the endpoint does not resolve yet", () => {
            const script = "timeout() { false; }; check_node_needs working";
            assert.match(found(script, { ENDPOINT: "api.test:6443" }), /^yellow\tapi.test, .* does not resolve/);
            assert.match(found(`STEP_NAME=check; ${script}`, { ENDPOINT: "api.test:6443" }), /^red\tapi.test, /);
        });
    });

    describe("on a load balancer", () => {
        const plan = planCluster(
            pairCluster({
                loadBalancers: [{ name: "lb", host: "192.0.2.9", hostKey }],
                virtualIp: { address: "192.0.2.100" },
                endpoint: "api.example.com:443",
            }),
        );
        const former = "vrrp_instance OLD {\n  virtual_ipaddress {\n    192.0.2.100\n  }\n}\n";

        /** The formats are those of Debian 12's ip and ss. */
        const world = `
            ip() {
              case "$*" in
                *"show to 192.0.2.9") echo "2: eth0    inet 192.0.2.9/24 scope global eth0" ;;
                *"show to $HELD") echo "2: eth0    inet $HELD/32 scope global eth0" ;;
                "neigh show to $NEIGHBOUR "*) echo "$NEIGHBOUR lladdr 02:00:00:00:00:07 REACHABLE" ;;
                *get*) echo "\${*: -1} dev eth0 src 192.0.2.9" ;;
              esac
            }
            ss() { [[ $* != *":$TAKEN" ]] || echo 'LISTEN 0 4096 *:'$TAKEN' *:* users:(("haproxy",pid=7,fd=6))'; }
            systemctl() { [[ $* == *" is-$KEEPALIVED keepalived" ]]; }
            command() { [[ $2 != keepalived || $KEEPALIVED != removed ]]; }
            type() { [[ $2 == "$BUILT" ]] && echo "/usr/local/sbin/$2"; }
            accepts_connections() { [ "$ANSWERS" = yes ]; }
            within() { "\${@:2}"; }
            cloud() { :; }; check_disks() { :; }; selinux_mode() { echo Disabled; }; active_firewalls() { :; }
            follow_selinux() { echo "begins" >&2; exit; }`;

        /** Runs the first step up to its first change. Returns the reason of its refusal. */
        function refusal(state: Record<string, string>): string {
            const step = host.read("scripts/steps/install-load-balancer.sh");
            const at = step.indexOf("\nreceive_file ");
            host.write("etc/kubeadm-ha/load-balancer.conf", hostSettings("lb", "load-balancer", plan).content);
            const unset = { HELD: "-", NEIGHBOUR: "-", TAKEN: "-", KEEPALIVED: "-", BUILT: "-", ANSWERS: "no" };
            const script = `${step.slice(0, at)}${world}\nreceive_file() { :; }; receive_files() { :; }${step.slice(at)}`;
            const { status, stderr } = host.run([], script, { env: { ...unset, ...state } });
            assert.equal(stderr.includes("begins"), status === 0, stderr);
            return status === 0 ? "" : host.read("run/kubeadm-ha/reason-test");
        }

        it("is refused in the first step if it holds the virtual IP address", () => {
            assert.equal(refusal({}), "");
            assert.match(refusal({ HELD: "192.0.2.100" }), /^this host has .* already, but not from this cluster/);
            assert.match(refusal({ NEIGHBOUR: "192.0.2.100" }), /^another machine has the virtual IP address/);
        });

        it("is refused if it would take the address later", () => {
            host.write("etc/keepalived/keepalived.conf", former);
            for (const KEEPALIVED of ["active", "enabled", "removed"]) {
                assert.match(refusal({ KEEPALIVED }), /would take it: it is in \S+keepalived.conf\n.*disable --now/);
            }
            assert.equal(refusal({}), "");
            host.write("etc/keepalived/keepalived.conf", `# 192.0.2.100\n${former.replace("192.", "92.")}`);
            assert.equal(refusal({ KEEPALIVED: "active" }), "");
            host.write("etc/kubernetes/manifests/kube-vip.yaml", '    - name: address\n      value: "192.0.2.100"\n');
            assert.match(refusal({}), /it is in \S+kube-vip.yaml/);
        });

        it("is not confused with this cluster's load balancers", () => {
            assert.equal(refusal({ NEIGHBOUR: "192.0.2.100", ANSWERS: "yes" }), "");
            host.write("etc/kubeadm-ha/keepalived.conf", "        192.0.2.100/32 dev eth0\n");
            assert.equal(refusal({ HELD: "192.0.2.100" }), "");
        });

        it("is refused if it listens on the load balancer's port, which need not be the endpoint's", () => {
            assert.match(refusal({ TAKEN: "6443" }), /^TCP port 6443 is taken by haproxy/);
            assert.equal(refusal({ TAKEN: "443" }), "");
        });

        it("is refused if it hides the program of a package", () => {
            for (const BUILT of ["nginx", "keepalived"]) {
                assert.match(refusal({ BUILT }), new RegExp(`would hide /usr/sbin/${BUILT}`));
            }
        });
    });
});
