import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { newHostWarnings } from "../../../components/hostReport/newHostWarnings";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

// The formats are those of Debian 12's ip, iptables and nft. test/cluster/install.test.ts has a real host with such findings.
describe("warnings about a new host", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    function warnings(script, env = {}, changes = {}) {
        const { status, stdout, stderr } = host.run(["system/needs"], script, {
            env: { ROLE: "worker", PACKAGES: "apt", ...env },
        });
        assert.equal(status, 0, stderr);
        return newHostWarnings("w1", stdout, planCluster(smallCluster(changes)), Date.now() - 600_000).join("\n");
    }

    it("name the pod network if a packet filter accepts only the hosts", () => {
        const filtered = (iptables, nft = "") =>
            warnings(`iptables() { echo '${iptables}'; }; nft() { echo '${nft}'; }; active_firewalls() { :; }
                fact routes ''; fact name-servers 192.0.2.1; tell_input_filter`);
        const accept = (source) => `-A INPUT -s ${source} -j ACCEPT\n`;
        const table = (sources) =>
            `table inet filter {\n chain input {\n type filter hook input priority filter; policy drop;\n ip saddr ${sources} accept\n }\n}`;
        assert.equal(filtered("-P INPUT ACCEPT"), "");
        assert.match(filtered(`-P INPUT DROP\n${accept("192.0.2.0/24")}`), /INPUT of iptables .*\(10.244.0.0\/16\)/);
        assert.match(filtered("-A INPUT -j REJECT\n-A FORWARD -s 10.244.0.0/16 -j ACCEPT"), /a rule in the chain/);
        assert.equal(filtered(`-P INPUT DROP\n${accept("10.0.0.0/8")}`), "");
        assert.match(filtered("", table("192.0.2.0/24")), /chain input in the nftables table inet filter/);
        assert.equal(filtered("", table("{ 10.244.0.0/16, 192.0.2.0/24 }")), "");
    });

    it("name a node's address that is leased", () => {
        const withAddress = (line) => warnings(`ip() { echo '2: eth0    inet ${line} eth0'; }; tell_addresses`);
        assert.equal(withAddress("192.0.2.21/24 scope global"), "");
        assert.match(withAddress("192.0.2.21/24 scope global dynamic"), /192.0.2.21 is leased by DHCP/);
    });

    it("name a clock only if its time is outside of the run", () => {
        const ahead = (seconds) => warnings(`printf 'time\\t%s\\n' ${Date.now() / 1000 + seconds}`);
        assert.equal(ahead(-300), "");
        assert.match(ahead(-4000), /clock is \d+ s behind/);
        assert.match(ahead(4000), /clock is \d+ s ahead/);
    });

    it("name what kubeadm's preflight checks would refuse, unless these are ignored", () => {
        host.write("etc/kubernetes/pki/ca.crt", "");
        host.write("proc/sys/kernel/osrelease", "0.0-test\n");
        const script =
            'command() { [ "$2" != losetup ]; }; modprobe() { false; }; check_kubeadm_preflight; check_former_files';
        assert.match(warnings(script), /losetup is missing.*configuration cannot be read.*ca.crt is left/s);
        writeFileSync(
            join(host.path, "proc/config.gz"),
            gzipSync("CONFIG_NAMESPACES=y\nCONFIG_NET_NS=m\n# CONFIG_PID_NS is not set\n"),
        );
        assert.match(warnings(script), /the kernel lacks CONFIG_PID_NS /);
        const IGNORED_CHECKS = "fileexisting-losetup fileavailable--etc-kubernetes-pki-ca.crt systemverification";
        assert.equal(warnings(script, { IGNORED_CHECKS }), "");
    });

    it("name what kubelet would refuse", () => {
        host.write("sys/fs/cgroup/cgroup.controllers", "cpuset cpu io pids\n");
        host.write("proc/sys/kernel/panic", "0\n");
        assert.match(warnings("check_kubelet_needs"), /controllers are off, and kubelet needs them: memory$/m);
        assert.equal(warnings("check_kernel_settings"), "");
        const kubeadm = { kubeletConfiguration: { protectKernelDefaults: true } };
        assert.match(warnings("check_kernel_settings", {}, { kubeadm }), /would not start without kernel.panic=10$/m);
    });

    it("name a kubeadm that would hide that of the package", () => {
        host.write("usr/local/bin/kubeadm", "#!/bin/sh\necho v1.30.0\n");
        const hiding = (env) => warnings("chmod +x usr/local/bin/kubeadm; check_hiding_programs", env);
        assert.match(hiding({ KUBERNETES_VERSION: "1.37.2" }), /bin\/kubeadm is not version 1.37.2, and would hide/);
        assert.equal(hiding({ KUBERNETES_VERSION: "1.30.0" }), "");
        assert.equal(hiding({ KUBERNETES_VERSION: "1.37.2", PACKAGES: "bundle" }), "");
    });

    it("name settings by their whole path", () => {
        const script = "swap_is_on() { :; }; check_swap; check_cgroups";
        const said = warnings(script, { KUBERNETES_VERSION: "1.37.2", SWAP_ALLOWED: "no" });
        assert.equal(said.match(/ kubeadm\.kubeletConfiguration\.fail/g).length, 2);
    });
});
