import { strict as assert } from "node:assert";
import { networkAddons } from "../../../config/networkAddons";
import { HostFolder } from "../../support/hostFolder";
import { testCa } from "../../support/pki/testCa";

describe("network add-ons on hosts", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    it("have the same names as in the records", () => {
        const all = Object.values(networkAddons);
        const listed = (list: string) =>
            host.run(["node/network-addons"], `echo "\${addon_${list}[@]}"`).stdout.trim().split(" ");
        assert.deepEqual(new Set(listed("cni_files")), new Set(all.map(({ cniFile }) => cniFile)));
        const workloads = all.flatMap(({ agent, controllers }) => [agent, ...controllers]);
        assert.deepEqual(
            new Set(listed("workloads").map((one) => one.replace(/^[^/]*\//, ""))),
            new Set(workloads.map(({ kind, name }) => `${kind.toLowerCase()}/${name}`)),
        );
    });

    it("lose their links, tables and pinned links when the node is reset, but no maps that tc filters may use", () => {
        const links = ["cilium/socketlb/links/cgroup/cil_sock4_connect", "cilium/devices/eth0/links/cil_from_netdev"];
        const maps = ["tc/globals/cilium_calls_netdev_00002", "tc/globals/other"];
        for (const file of [...links, ...maps]) {
            host.write(`sys/fs/bpf/${file}`, "");
        }
        const { stdout, stderr } = host.run(
            ["node/node"],
            `for name in run remove_pods remove_markers iptables-save ip6tables-save; do eval "$name() { :; }"; done
            ip() { echo "$*"; }
            nft() { echo "$*"; }
            remove_node_files`,
        );
        assert.equal(stderr, "");
        const calls = ["link delete flannel.1", "link delete vxlan.calico", "link delete cilium_host"];
        for (const call of [
            ...calls,
            "delete table ip kube-proxy",
            "delete table ip calico",
            "delete table inet kube-network-policies",
        ]) {
            assert.ok(stdout.split("\n").includes(call), call);
        }
        assert.deepEqual(
            [...links, ...maps].filter((file) => host.has(`sys/fs/bpf/${file}`)),
            maps,
        );
    });

    it("start again with all pods when the Node is created again, if they read it only once", () => {
        const restarts = () =>
            host.run(
                ["node/node"],
                `NODE_NAME=w1; wait_until() { :; }; run() { :; }; restart_pod_network() { echo yes; }; register_again`,
            ).stdout;
        assert.doesNotMatch(restarts(), /yes/);
        host.write("run/cilium/state/agent-runtime-config.json", "");
        assert.match(restarts(), /yes/);
    });

    // The forms of ip's output and of the agent's file are those of a lab node with Cilium 1.20.4.
    it("tell whether Cilium's tunnel is down", () => {
        const isDown = (state) =>
            host.run(
                ["node/network-addons"],
                `ip() { echo '37: cilium_vxlan: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state ${state} mode DEFAULT'; }
                cilium_tunnel_is_down`,
            ).status === 0;
        assert.deepEqual([isDown("DOWN"), isDown("UNKNOWN")], [true, false]);
    });

    it("tell Cilium's address only if it comes from the Node's range", () => {
        const addressWith = (IPAM, LocalRouterIPv4) => {
            host.write(
                "run/cilium/state/agent-runtime-config.json",
                JSON.stringify({ IPAM, LocalRouterIPv4 }, null, 1),
            );
            const script = "ip() { echo '13: cilium_host    inet 10.244.1.76/32 scope global'; }; cilium_address";
            return host.run(["node/network-addons"], script).stdout;
        };
        assert.deepEqual(
            [addressWith("kubernetes", ""), addressWith("cluster-pool", ""), addressWith("kubernetes", "169.254.0.1")],
            ["10.244.1.76\n", "", ""],
        );
    });

    // The forms of the rules: Calico's felix/rules/static.go, and Cilium's pkg/datapath/iptables/custom_chain.go.
    it("lose their packet rules, while those of other programs stay", () => {
        const removed = [
            'INPUT -m comment --comment "cali:hash" -j cali-INPUT',
            'INPUT -m comment --comment "cilium-feeder: CILIUM_INPUT" -j CILIUM_INPUT',
            'FORWARD -m comment --comment "cali:hash" -m mark --mark 0x10000/0x10000 -j ACCEPT',
        ];
        const others = ["INPUT -j california", 'cali-INPUT -m comment --comment "cali:hash" -j ACCEPT'];
        const input = [
            "*filter",
            ...["cali-INPUT", "CILIUM_INPUT", "california"].map((chain) => `:${chain} - [0:0]`),
            ...[...removed, ...others].map((rule) => `-A ${rule}`),
            "COMMIT",
        ].join("\n");
        assert.deepEqual(host.run(["node/packet-rules"], "without_node_chains", { input }).stdout.trim().split("\n"), [
            "*filter",
            ...removed.map((rule) => `-D ${rule}`),
            ...["-F cali-INPUT", "-F CILIUM_INPUT", "-X cali-INPUT", "-X CILIUM_INPUT"],
            "COMMIT",
        ]);
    });

    describe("in the step spread-trust", () => {
        const ofKubernetes = ["kube-system/daemonset/kube-proxy", "kube-system/deployment/coredns"];
        const ofCalico = ["calico-system/daemonset/calico-node", "calico-system/deployment/calico-typha"];

        it("are restarted, and only other pods are left to the user", () => {
            const pods = ["coredns-5d7-x2x4z", "calico-node-x2x4z", "calico-typha-5d7-x2x4z", "calico-node-web-x2x4z"];
            const { status, restarted, stderr } = spreadTrust([...ofKubernetes, ...ofCalico], pods);
            assert.equal(status, 0, stderr);
            assert.deepEqual(restarted, [...ofKubernetes, ...ofCalico]);
            assert.match(stderr, /1 pods started with the previous CAs.*\(some\/calico-node-web-x2x4z …/);
        });

        it("do not stop the rotation if they are slow, except for the flannel of this program", () => {
            const { status, stderr } = spreadTrust(["kube-system/daemonset/cilium"], [], { rollout: "false" });
            assert.equal(status, 0, stderr);
            assert.match(stderr, /kube-system\/daemonset\/cilium has not restarted yet/);
            assert.equal(spreadTrust(["kube-flannel/daemonset/kube-flannel-ds"], [], { rollout: "false" }).status, 1);
        });

        it("are restarted in the last phase, but not after a rotation that has left them alone", () => {
            const all = [...ofKubernetes, ...ofCalico];
            assert.deepEqual(spreadTrust(all, [], { cas: 1, annotation: "of-two" }).restarted, all);
            const { status, restarted, stderr } = spreadTrust(all, [], { cas: 1 });
            assert.equal(status, 0, stderr);
            assert.deepEqual(restarted, ofKubernetes);
        });

        it("are not awaited in a cluster that was created again, and has no pod network yet", () => {
            assert.equal(spreadTrust(ofKubernetes, [], { cas: 1, ready: "", rollout: "false" }).status, 0);
        });

        /** Runs the step in a cluster with these workloads and pods; by default, in the first phase of a rotation. */
        function spreadTrust(
            workloads: string[],
            pods: string[],
            { rollout = "true", cas = 2, annotation = "", ready = "2" } = {},
        ) {
            host.write("etc/kubeadm-ha/host.conf", "ENDPOINT=192.0.2.10:6443\n");
            host.write("run/kubeadm-ha/cluster-ca.crt", `${testCa.certificate.trim()}\n`.repeat(cas));
            const { status, stdout, stderr } = host.run(
                ["core/receive", "core/wait", "node/annotations", "node/kubectl"],
                `exec 3>&1
                receive_files() { :; }
                wait_until() { :; }
                noted() { :; }
                kube_within() { ${rollout}; }
                kube() {
                  case $* in
                    *cluster-info*) ;;
                    'get pods '*) printf 'some %s kube-root-ca.crt\\n' ${pods.join(" ")} ;;
                    *readyReplicas*) echo ${ready} ;;
                    *' patch '*) echo "$2/$4" >&3 ;;
                    *) if [[ " ${workloads.join(" ")} " == *" $3/$5 "* ]]; then echo "\${5#*/} ${annotation}"; fi ;;
                  esac
                }
                . scripts/steps/spread-trust.sh`,
                { env: { STEP_REASON: `${host.path}/reason` } },
            );
            return { status, stderr, restarted: stdout.trim().split("\n") };
        }
    });
});
