import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

// The files, routes, IP sets and the plugin's behavior are those that test/cluster/calico.test.ts has shown.
describe("reset of a node that had Calico or flannel", () => {
    const files = [
        "etc/cni/net.d/10-calico.conflist",
        "etc/cni/net.d/calico-kubeconfig",
        "opt/cni/bin/calico-ipam",
        "run/calico/ipam.lock",
        "var/lib/calico/nodename",
        "var/log/calico/cni/cni.log",
    ];
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    it("removes its files, mount, routes and IP sets, and makes no backup of its token", () => {
        for (const file of [...files, "opt/cni/bin/bridge"]) {
            host.write(file, "");
        }
        const calls = reset();
        assert.deepEqual(
            [...files, "var/lib/kubeadm-ha/removed-files.tar"].filter((file) => host.has(file)),
            [],
        );
        assert.ok(host.has("opt/cni/bin/bridge"));
        assert.match(calls, /^umount .*\/run\/calico\/cgroup/m);
        assert.match(calls, /^ip -4 route flush proto 80$/m);
        assert.deepEqual(calls.match(/^ipset destroy .*/gm), ["ipset destroy cali40this-host"]);
    });

    // Source: flannel-io/flannel 0.28.10, pkg/backend and pkg/trafficmngr/nftables; the data folders of its plugin and of host-local
    it("removes flannel's addresses of pods, and the links and tables of its other backends", () => {
        const own = ["var/lib/cni/flannel/0a1b", "var/lib/cni/networks/cbr0/10.244.1.2"];
        const other = "var/lib/cni/networks/podman/10.88.0.2";
        for (const file of [...own, other]) {
            host.write(file, "");
        }
        const calls = reset().split("\n");
        assert.deepEqual(
            [...own, other].filter((file) => host.has(file)),
            [other],
        );
        const { stdout } = host.run(
            ["node/packet-rules"],
            'command() { [ "$2" = nft ]; }; nft() { echo "nft $*"; }; clear_packet_rules',
        );
        for (const call of [
            ...["flannel-wg", "flannel-wg-v6", "flannel.ipip"].map((link) => `ip link delete ${link}`),
            ...["ip flannel-ipv4", "ip6 flannel-ipv6"].map((table) => `nft delete table ${table}`),
        ]) {
            assert.ok([...calls, ...stdout.split("\n")].includes(call), call);
        }
    });

    it("leaves the routes and IP sets of other hosts alone", () => {
        assert.doesNotMatch(reset(), /route|ipset/);
    });

    it("removes pods that its plugin does not release without the API server", () => {
        host.write(files[0], "");
        host.write("pods/stuck", "");
        reset();
        assert.ok(!host.has("pods/stuck"));
        assert.equal(host.run([], "ls etc/cni/net.d").stdout, "");
    });

    it("keeps the backup of unknown files if it was interrupted while it removed those pods", () => {
        host.write("var/lib/kubeadm-ha/removed-files.tar", "of the first run");
        host.write("etc/cni/net.d/reset.conflist", "");
        reset();
        assert.ok(host.read("var/lib/kubeadm-ha/removed-files.tar") === "of the first run");
    });

    /** Returns the calls of programs that change the kernel's state. */
    function reset(): string {
        const { status, stderr } = host.run(
            ["node/node"],
            `for name in systemctl kubeadm start_containerd no_container_runs retain_data remove_markers clear_packet_rules; do
              eval "$name() { :; }"
            done
            ip() { echo "ip $*" >>calls; }
            umount() { echo "umount $*" >>calls; }
            ipset() { echo "ipset $*" >>calls; [ "$1" != list ] || printf '%s\\n' cali40this-host california; }
            crictl() {
              if [[ $1 == --timeout=* ]]; then shift; fi
              case $1 in
                pods) ls pods 2>/dev/null ;;
                rmp) [ ! -e ${files[0]} ] && grep -qs loopback etc/cni/net.d/* && rm "pods/$3" ;;
              esac
            }
            reset_node`,
        );
        assert.equal(status, 0, stderr);
        return host.read("calls");
    }
});
