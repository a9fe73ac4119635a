import { strict as assert } from "node:assert";
import { join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";
import { HostFolder, type ShellRun } from "../../support/hostFolder";

const libraries = ["core/finding", "core/say", "system/firewall", "system/firewalld", "system/ufw"];
const standIns = `. "${join(projectFolder, "test/support/firewallStandIns.sh")}"
    sync() { :; }
    systemctl() { [ -z "\${STOPPED:-}" ]; }
    ip() {
        case $* in
            *'show to 192.0.2.11') echo '2: eth1    inet 192.0.2.11/24 scope global eth1' ;;
            *'show dev eth1 to 192.0.2.0/24' | *'show dev eth1 to 192.0.0.0/8') echo '2: eth1    inet 192.0.2.11/24' ;;
            'route show default') echo 'default via 198.51.100.1 dev eth0' ;;
        esac
    }`;

describe("the firewall of a host", function () {
    this.timeout(60_000);

    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(
            undefined,
            libraries.map((name) => `lib/${name}.sh`),
        );
        given([], []);
    });
    afterEach(() => host.remove());

    function given(firewalld: string[], ufw: string[]): void {
        const text = (lines: string[]) => lines.map((line) => `${line}\n`).join("");
        host.write("runtime", text(firewalld));
        host.write("permanent", text(firewalld));
        host.write("ufw", text(ufw));
        host.write("changes", "");
    }
    const attempt = (script: string, env = {}): ShellRun =>
        host.run(["system/firewall"], `${standIns}\n${script}`, {
            env: { ROLE: "worker", FIREWALL_PLACES: "192.0.2.11", ...env },
        });
    function run(script: string, env = {}): string {
        const { status, stdout, stderr } = attempt(script, env);
        assert.equal(status, 0, stderr);
        return stdout;
    }
    const open = (openings: string, env = {}, owner = "node") =>
        run(`follow_firewall ${owner}`, { FIREWALL: "open", FIREWALL_OPENINGS: openings, ...env });
    const lines = (file: string) => host.read(file).split("\n").filter(Boolean);
    const port = (zone: string, ports: string, priority = 32001) =>
        `${zone} rule priority="${priority}" port port="${ports}" protocol="tcp" accept`;

    it("is not asked without the setting, and 'check' warns unless it is 'keep'", () => {
        run("set_openings() { exit 9; }; follow_firewall node; close_firewall node");
        assert.match(run("check_firewall"), /^yellow\tufw firewalld is active.*\tset 'firewall: open'/);
        assert.equal(run("check_firewall", { FIREWALL: "keep" }), "");
    });

    it("gets ports, VRRP and the pods of both families, now and for the next boot, and only once", () => {
        const openings = "30000-32767/tcp vrrp 10.244.0.0/16 fd00:10::/56";
        open(openings);
        assert.deepEqual(lines("runtime"), [
            port("public", "30000-32767"),
            'public rule priority="32001" protocol value="112" accept',
            'trusted rule priority="32001" family="ipv4" source address="10.244.0.0/16" accept',
            'trusted rule priority="32001" family="ipv6" source address="fd00:10::/56" accept',
            "trusted source 10.244.0.0/16",
            "trusted source fd00:10::/56",
        ]);
        assert.deepEqual(lines("permanent"), lines("runtime"));
        const subnets = ["10.244.0.0/16", "fd00:10::/56"].flatMap((one) => [
            `allow from ${one}`,
            `route allow from ${one}`,
        ]);
        assert.deepEqual(
            lines("ufw"),
            ["allow 30000:32767/tcp", "allow to any proto vrrp", ...subnets].map(
                (rule) => `${rule} comment 'kubeadm-ha node'`,
            ),
        );
        const changes = host.read("changes");
        open(openings);
        assert.equal(host.read("changes"), changes);
    });

    it("is opened in the zones of the cluster's interface and network, and in no other", () => {
        const zones = (entries: string[], env = {}) => {
            given(entries, []);
            open("6443/tcp", env);
            return lines("runtime")
                .slice(entries.length)
                .map((line) => line.split(" ")[0]);
        };
        assert.deepEqual(zones(["internal interface eth1"]), ["internal"]);
        assert.deepEqual(zones(["internal source 192.0.2.0/24", "drop source 192.0.0.0/8"]), ["internal", "public"]);
        assert.deepEqual(zones(["internal interface eth0", "internal source 10.0.0.0/8"]), ["public"]);
        assert.deepEqual(zones(["internal interface eth0"], { FIREWALL_PLACES: "203.0.113.5" }), ["internal"]);
    });

    it("follows changes, and keeps the rules of the host's other role", () => {
        open("8443/tcp", {}, "load-balancer");
        open("6443/tcp 10.244.0.0/16");
        open("10250/tcp");
        assert.deepEqual(lines("permanent"), [port("public", "8443", 32002), port("public", "10250")]);
        run("follow_firewall node", { FIREWALL: "keep" });
        assert.deepEqual(lines("runtime"), [port("public", "8443", 32002)]);
        assert.deepEqual(lines("ufw"), ["allow 8443/tcp comment 'kubeadm-ha load-balancer'"]);
    });

    it("keeps VRRP for as long as the host has keepalived's configuration", () => {
        host.write("etc/kubeadm-ha/keepalived.conf", "");
        open("8443/tcp", {}, "load-balancer");
        assert.match(host.read("ufw"), /vrrp/);
    });

    it("keeps the port on which nginx listens, until nginx has the new one", () => {
        const listen = (number: number) =>
            host.write("etc/kubeadm-ha/nginx.conf", `    listen ${number} so_keepalive=on;\n`);
        host.write("etc/kubeadm-ha/load-balancer.conf", "FIREWALL=open FIREWALL_OPENINGS=9443/tcp");
        listen(8443);
        open("8443/tcp", {}, "load-balancer");
        open("9443/tcp", {}, "load-balancer");
        assert.deepEqual(lines("runtime"), [port("public", "8443", 32002), port("public", "9443", 32002)]);
        listen(9443);
        run("follow_load_balancer_firewall");
        assert.deepEqual(lines("runtime"), [port("public", "9443", 32002)]);
    });

    it("leaves the pods in the zone 'trusted' when 'open' becomes 'keep', and says so", () => {
        open("6443/tcp 10.244.0.0/16");
        const { stderr } = attempt("follow_firewall node", { FIREWALL: "keep" });
        assert.match(stderr, /leaves 10.244.0.0\/16 as a source/);
        const source = ["trusted source 10.244.0.0/16"];
        assert.deepEqual([lines("runtime"), lines("permanent"), lines("ufw")], [source, source, []]);
    });

    it("keeps the former subnet of pods on a node that has joined, until it leaves", () => {
        open("6443/tcp 10.244.0.0/16");
        run("follow_firewall node keep", { FIREWALL: "open", FIREWALL_OPENINGS: "10.9.0.0/16" });
        for (const file of ["runtime", "permanent", "ufw"]) {
            assert.equal(host.read(file).match(/10\.244\./g)?.length, 2, file);
            assert.doesNotMatch(host.read(file), /6443/);
        }
        run("close_firewall node");
        assert.deepEqual([...lines("runtime"), ...lines("permanent"), ...lines("ufw")], []);
    });

    it("stays in its zone while firewalld is stopped, and does not know the zones from NetworkManager", () => {
        host.write("runtime", "internal interface eth1\n");
        open("6443/tcp 10.244.0.0/16");
        open("10250/tcp", { STOPPED: "yes" });
        assert.deepEqual(lines("permanent"), [port("internal", "10250")]);
    });

    it("neither replaces nor removes a rule of the user", () => {
        const firewalld = ["trusted source 10.244.0.0/16", 'public rule port port="6443" protocol="tcp" accept'];
        const ufw = ["allow 6443/tcp", "deny log 10250/tcp comment 'mine'", "route reject from 10.244.0.0/16"];
        given(firewalld, ufw);
        open("6443/tcp 10250/tcp 10.244.0.0/16");
        assert.deepEqual(lines("ufw"), [...ufw, "allow from 10.244.0.0/16 comment 'kubeadm-ha node'"]);
        run("close_firewall node");
        assert.deepEqual([lines("runtime"), lines("permanent"), lines("ufw")], [firewalld, firewalld, ufw]);
    });

    it("gets its rules for the next start if firewalld is stopped", () => {
        open("6443/tcp", { STOPPED: "yes" });
        assert.deepEqual([lines("runtime"), lines("permanent")], [[], [port("public", "6443")]]);
    });

    it("keeps nothing after a step that was cut off between a source of firewalld and the rule that marks it", () => {
        const env = { FIREWALL: "open", FIREWALL_OPENINGS: "10.244.0.0/16" };
        for (const change of [2, 7, 8]) {
            given([], []);
            assert.equal(
                attempt("follow_firewall node; close_firewall node", { ...env, CUT_OFF_AT: `${change}` }).status,
                92,
            );
            run("close_firewall node");
            assert.deepEqual([...lines("runtime"), ...lines("permanent"), ...lines("ufw")], [], `at ${change}`);
        }
    });
});
