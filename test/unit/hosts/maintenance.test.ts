import { strict as assert } from "node:assert";
import { utimesSync } from "node:fs";
import { join } from "node:path";
import { allScripts } from "../../../components/ssh/hostScripts";
import { HostFolder } from "../../support/hostFolder";

const scripts = allScripts().filter((path) => /^lib\/(core|load-balancer|packages)\//.test(path));

describe("patches of a host", function () {
    this.timeout(30_000);

    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(undefined, scripts);
        host.write("calls", "");
    });
    afterEach(() => host.remove());

    const reason = () => host.read("run/kubeadm-ha/reason-test");

    function bootAt(seconds: number): void {
        host.write("proc/stat", "btime 5\n");
        host.write("proc/1/comm", "systemd\n");
        utimesSync(join(host.path, "proc/1"), seconds, seconds);
    }

    function reasons(standIns = ""): string | undefined {
        const { status, stdout } = host.run(["packages/manager"], `${standIns}\nreboot_reasons`);
        return status === 0 ? stdout.trim() : undefined;
    }

    describe("with apt", () => {
        it("need a reboot if a package has asked for it", () => {
            bootAt(1000);
            assert.equal(reasons(), undefined);
            host.write("run/reboot-required", "");
            assert.equal(reasons(), "");
            host.write("run/reboot-required.pkgs", "libc6\ndbus\nlibc6\n");
            assert.equal(reasons(), "dbus libc6");
        });

        it("need a reboot for a kernel that was installed since the boot, which Debian does not note", () => {
            for (const name of ["linux-image-6.1.0-99-amd64", "libc6:amd64", "libc6-dev:amd64", "linux-image-amd64"]) {
                host.write(`var/lib/dpkg/info/${name}.md5sums`, "");
            }
            bootAt(1000);
            assert.equal(reasons(), "libc6 linux-image-6.1.0-99-amd64");
            bootAt(Date.now() / 1000 + 60);
            assert.equal(reasons(), undefined);
        });

        it("keep the host's own pins behind those of the cluster", () => {
            host.write("etc/apt/preferences", "Package: vim\n");
            host.run(["packages/manager"], "pin_packages kubelet containerd.io");
            assert.equal(
                host.read("run/kubeadm-ha/apt-preferences"),
                "Package: kubelet containerd.io\nPin: version *\nPin-Priority: -1\n\nPackage: vim\n",
            );
        });
    });

    describe("with dnf", () => {
        beforeEach(() => host.write("etc/os-release", 'ID="rhel"\nVERSION_ID="9.6"\n'));

        it("need a reboot for core packages that were installed since the boot", () => {
            const listed = "900 kernel-core\n1100 kernel-core\npackage kernel-rt is not installed\n900 glibc";
            const rpm = `rpm() { echo '${listed}'; return 1; }`;
            bootAt(1000);
            assert.equal(reasons(rpm), "kernel-core");
            bootAt(1200);
            assert.equal(reasons(rpm), undefined);
        });

        it("are refused if a repository cannot be read", () => {
            assert.equal(host.run(["packages/manager"], "dnf() { return 1; }; download_upgrades kubelet").status, 1);
            assert.match(reason(), /^dnf cannot read the repositories/);
        });
    });

    describe("with a load balancer", () => {
        const standIns = `systemctl() { echo "$*" >>calls; }; has_address() { true; }; is_used_by_nodes() { false; }
            sleep() { SECONDS=$((SECONDS + 10)); }`;
        const run = (script: string, others = "192.0.2.9:6443") =>
            host.run(["load-balancer/maintenance"], `${standIns}\n${script}`, {
                env: { VIRTUAL_IP: "192.0.2.100", LOAD_BALANCER_PORT: "6443", OTHER_LOAD_BALANCERS: others },
            });

        it("are refused while the other one is down", () => {
            const script = "leads_to_cluster() { false; }; refuse_while_other_load_balancers_are_down";
            assert.equal(run(script).status, 1);
            assert.match(reason(), /^no other load balancer \(192\.0\.2\.9:6443\) leads to the API servers/);
            assert.equal(run(script, "").status, 0);
        });

        it("leave the address with the only one", () => {
            assert.equal(run("give_up_address", "").status, 0);
            assert.equal(host.read("calls"), "");
        });

        for (const isTaken of [true, false]) {
            it(`hold new connections to applications back until the address has ${isTaken ? "moved" : "stayed"}`, () => {
                host.write("etc/kubeadm-ha/forward.conf", "");
                const script = `peer_leads_to_cluster() { true; }; nft() { echo "nft \${1%% *}" >>calls; }
                    ss() { echo "ss $1" >>calls; }; accepts_connections() { echo taken? >>calls; ${isTaken}; }; give_up_address`;
                assert.equal(run(script).status, isTaken ? 0 : 1);
                assert.match(
                    host.read("calls"),
                    /^nft table\nss --no-header\nstop .*\nstop kubeadm-ha-virtual-ip\n.*\n(taken\?\n)+nft delete\n/,
                );
            });
        }

        it("hold no connection to the API back, because a killed step leaves its rule", () => {
            host.write("etc/kubeadm-ha/forward.conf", "");
            const programs = 'ss() { :; }; nft() { echo "$*" >>calls; }; iptables() { echo "$*" >>calls; }';
            const finish = "finish_application_requests 127.0.0.9 8443";
            assert.equal(run(`${programs}; ${finish}; command() { false; }; ${finish}`).status, 0);
            assert.match(host.read("calls"), /^table .* tcp dport != 8443 .*\n--wait .* ! --dport 8443 .*\n$/);
        });

        it("are refused if no other one takes the address, which then comes back", () => {
            const script = "peer_leads_to_cluster() { true; }; accepts_connections() { false; }; give_up_address";
            assert.equal(run(script).status, 1);
            assert.match(host.read("calls"), /stop kubeadm-ha-virtual-ip\n.*\nstart kubeadm-ha-virtual-ip\n$/);
        });
    });
});
