import { strict as assert } from "node:assert";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../../support/hostFolder";

describe("the host of a dual-stack node", () => {
    const env = { DUAL_STACK_IPS: "192.0.2.11,2001:db8::11" };
    let host: HostFolder;
    const run = (script: string, variables: Record<string, string> = env) =>
        host.run(["node/dual-stack"], script, { env: variables });

    before(() => {
        host = new HostFolder();
    });
    beforeEach(() => {
        const links = { all: "10", default: "10", lo: "10", eth0: "10", "eth0.5": "21", managed: "00", veth1: "11" };
        for (const [link, [acceptRa, forwarding]] of Object.entries(links)) {
            host.write(`proc/sys/net/ipv6/conf/${link}/accept_ra`, `${acceptRa}\n`);
            host.write(`proc/sys/net/ipv6/conf/${link}/forwarding`, `${forwarding}\n`);
        }
    });
    after(() => host.remove());

    it("keeps router advertisements on the links that accept them, before it forwards", () => {
        assert.deepEqual(run("ipv6_forwarding_settings").stdout.trim().split("\n"), [
            "net/ipv6/conf/eth0/accept_ra = 2",
            "net/ipv6/conf/eth0.5/accept_ra = 2",
            "net.ipv6.conf.all.forwarding = 1",
            "net.ipv6.conf.default.forwarding = 1",
        ]);
    });

    it("lets no pod's link accept them if a node's forwarding was switched off", () => {
        host.write("proc/sys/net/ipv6/conf/eth0/accept_ra", "2\n");
        host.write("proc/sys/net/ipv6/conf/veth1/forwarding", "0\n");
        const { stdout } = run("has_joined() { true; }; ipv6_forwarding_settings");
        assert.deepEqual(stdout.match(/[\w.]+(?=\/accept_ra)/g), ["eth0", "eth0.5"]);
    });

    it("is neither changed nor checked in an IPv4 cluster, even if its logins have a variable NODE_IP", () => {
        const all = "ipv6_forwarding_settings; check_ipv6; refuse_other_node_ip";
        assert.deepEqual(run(all, { NODE_IP: "192.0.2.11" }), { status: 0, stdout: "", stderr: "" });
    });

    it("needs IPv6, and both addresses on one interface", () => {
        const findings = (link: string): string =>
            run(
                `ip() { case $5 in *:*) echo '${link && `3: ${link} inet6`}' ;; *) echo '2: eth0 inet' ;; esac; }; check_ipv6`,
            ).stdout;
        assert.equal(findings("eth0"), "");
        assert.match(findings("eth1"), /^yellow\t192.0.2.11 is on eth0, but 2001:db8::11 is on eth1/);
        assert.match(findings(""), /^red\tno network interface has the address 2001:db8::11/);
        rmSync(join(host.path, "proc/sys/net/ipv6"), { recursive: true });
        assert.match(findings(""), /^red\tIPv6 is off in the kernel/);
    });

    it("looks for the kubelet of a namesake at the first of its addresses", () => {
        const script = `eval "$(sed -n '/^kubelet_runs_elsewhere()/,/^}/p' scripts/steps/join.sh)"
            hostname() { echo 192.0.2.11 2001:db8::12 2001:db8::11; }
            timeout() { echo "$4"; }
            kubelet_runs_elsewhere '192.0.2.21 2001:db8::21'
            kubelet_runs_elsewhere '192.0.2.11 2001:db8::11' || echo own`;
        assert.equal(run(script).stdout, ": </dev/tcp/192.0.2.21/10250\nown\n");
    });

    it("keeps its addresses after it has joined", () => {
        const outcome = (nodeIp: string) => {
            host.write("var/lib/kubelet/kubeadm-flags.env", `KUBELET_KUBEADM_ARGS="--node-ip=${nodeIp}"\n`);
            return run(`has_joined() { true; }; die() { echo "$1"; exit 1; }; refuse_other_node_ip`);
        };
        assert.equal(outcome(env.DUAL_STACK_IPS).status, 0);
        for (const other of ["192.0.2.11", "192.0.2.11,2001:db8::12"]) {
            assert.match(outcome(other).stdout, /the address of this host cannot be changed/);
        }
    });
});
