import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

/** Simulates a host with the address 192.0.2.9/24, and the identity of a cloud's machines. */
const world = `
    ip() {
      case "$*" in
        *"show to 192.0.2.9") echo "2: eth0 inet 192.0.2.9/24 scope global eth0" ;;
        *"get 192.0.2."*) echo "\${*: -1} dev eth0 src 192.0.2.9" ;;
        *get*198*) echo "\${*: -1} via 192.0.2.1 dev eth0 src 192.0.2.9" ;;
        *get*) return 2 ;; # there is no route
      esac
    }
    systemd-detect-virt() { [ -n "\${IN_CONTAINER:-}" ]; }
    dmi() { sed -n "s/^$1 //p" <<<"$DMI"; }`;

describe("network of a virtual IP address", () => {
    const host = new HostFolder();
    after(() => host.remove());

    it("is accepted if the load balancers and the address are in it", () => {
        assert.equal(found("192.0.2.100 '' 192.0.2.9 192.0.2.10"), "");
    });

    it("is refused if the address, a load balancer or this host's own address is elsewhere", () => {
        assert.match(
            found("198.51.100.1 '' 192.0.2.9"),
            /^red\tthe virtual IP address 198\.51\.100\.1 is not in the network/,
        );
        assert.match(
            found("192.0.2.100 '' 192.0.2.9 198.51.100.10"),
            /^red\tthe load balancer at 198\.51\.100\.10 is in a/,
        );
        assert.match(
            found("203.0.113.1 '' 192.0.2.9"),
            /^red\tthe virtual IP address 203\.0\.113\.1 is not in the network/,
        );
        assert.match(found("192.0.2.100 eth1 192.0.2.9"), /^red\tthe virtual IP address 192\.0\.2\.100 is not in the/);
        assert.match(
            found("192.0.2.100 '' 192.0.2.8"),
            /^red\tno network interface of this host has the address 192\.0/,
        );
    });

    // Source: systemd, src/basic/virt.c (AWS, Google Cloud); cloud-init, tools/ds-identify (Azure)
    for (const [cloud, identity] of [
        ["AWS", "sys_vendor Amazon EC2"],
        ["Azure", "chassis_asset_tag 7783-7084-3265-9085-8269-3286-77"],
        ["Google Cloud", "product_name Google Compute Engine"],
    ]) {
        it(`is refused in ${cloud}`, () => {
            assert.match(found("192.0.2.100 '' 192.0.2.9", identity), new RegExp(`^red\tthis host runs in ${cloud}, `));
        });
    }

    function found(args: string, identity = ""): string {
        const script = `${world}\nset -- ${args}; check_network "\${@:1:3}"; check_peers "\${@:3}"`;
        const { status, stdout, stderr } = host.run(["load-balancer/network"], script, {
            env: { DMI: identity },
        });
        assert.equal(status, 0, stderr);
        return stdout.trim();
    }
});
