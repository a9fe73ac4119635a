import { strict as assert } from "node:assert";
import { virtualAddress, withVirtualIp } from "../support/lab/loadBalancers";
import { cluster, describePart } from "../support/lab/parts";

/** Debian's folder of the network plugins, in a file that is no longer that of its package. */
const containerdConfig = `version = 2
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.SystemdCgroup = true
`;

const keepalivedConfig = (address: string) => `vrrp_instance OLD {
  interface eth0
  virtual_router_id 7
  virtual_ipaddress {
    ${address}
  }
}
`;

/** What stays after `kubeadm reset`. */
const formerNetwork = `
    mkdir -p /etc/cni/net.d && echo '{}' >/etc/cni/net.d/10-calico.conflist
    ip link add cni0 type bridge && ip address add 10.42.0.1/24 dev cni0`;

describePart("hosts that a former cluster has used", { creates: true, hosts: ["m1"] }, () => {
    const on = async (host: string, command: string, stdin?: string) =>
        (await cluster.lab.ssh(host, command, { stdin })).stdout;

    /** Without the settings that a first step receives. */
    const settingsOfHosts = () => {
        const files = "find /etc /opt /usr/local/bin -path /etc/kubeadm-ha -prune -o ! -name kubeadm-ha -type f -print";
        return Promise.all(["lb", "m1"].map((host) => on(host, `${files} | sort | xargs md5sum; ip -brief address`)));
    };

    it("are refused by check and by their first steps, which change nothing", async () => {
        await on("m1", "install -D --mode=644 /dev/stdin /etc/containerd/config.toml", containerdConfig);
        await on("m1", formerNetwork);
        await on("lb", "cat >/etc/keepalived/keepalived.conf", keepalivedConfig(virtualAddress()));
        await on("lb", "systemctl enable --now keepalived");
        await on("lb", `timeout 60 sh -c 'until ip address show to ${virtualAddress()} | grep -q .; do sleep 1; done'`);
        cluster.change(withVirtualIp(["lb"]));
        const before = await settingsOfHosts();

        const checked = cluster.stack.command("check");
        assert.equal(checked.status, 2, checked.stdout);
        const { status, output } = cluster.stack.up("--continue-on-error");
        assert.notEqual(status, 0, output);
        for (const [step, cause] of [
            ["install-load-balancer", "holds the virtual IP address .* /etc/keepalived/keepalived.conf"],
            ["prepare", "would get their network from /etc/cni/net.d/10-calico.conflist"],
            ["prepare", "network interfaces of a former cluster: cni0"],
        ]) {
            assert.match(checked.stdout, new RegExp(`red .*${cause}`));
            assert.match(output, new RegExp(`step ${step} failed: .*${cause}`));
        }
        assert.deepEqual(await settingsOfHosts(), before);
    });

    it("run pods after the advice, with the master's own configuration of containerd", async () => {
        await on("lb", "systemctl disable --now keepalived");
        assert.match(cluster.upWithHosts({ m1: { reset: true } }), /m1: adds settings that pods need/);
        assert.match(await on("m1", "cat /etc/containerd/config-before-kubeadm-ha.toml"), /\/usr\/lib\/cni/);
        const { status, output } = cluster.stack.verify("--wait=120");
        assert.equal(status, 0, output);
        assert.match(output, /^m1 +-( +ok){3}$/m);
    });
});
