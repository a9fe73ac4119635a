import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { pairCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

describe("text in systemd units and keepalived.conf", () => {
    let host: HostFolder;
    before(() => {
        host = new HostFolder(undefined, ["lib/core/proxy.sh", "lib/core/say.sh"]);
    });
    after(() => host.remove());

    const dropIn = (PROXY_HTTP: string, NO_PROXY: string): string =>
        host.run(["core/proxy"], "wanted_containerd_proxy", { env: { PROXY_HTTP, PROXY_HTTPS: "", NO_PROXY } }).stdout;

    it("an ordinary proxy is written as it is", () =>
        assert.equal(
            dropIn("http://proxy:3128", "localhost,10.0.0.0/8,*.svc"),
            '[Service]\nEnvironment="HTTP_PROXY=http://proxy:3128" "HTTPS_PROXY=" "NO_PROXY=localhost,10.0.0.0/8,*.svc"',
        ));

    it("%, quotes and backslashes are escaped; $ means nothing in Environment=", () =>
        assert.equal(
            dropIn('http://proxy/a"b\\n$c%20', "fe80::1%eth0").split("\n")[1],
            String.raw`Environment="HTTP_PROXY=http://proxy/a\"b\\n$c%%20" "HTTPS_PROXY=" "NO_PROXY=fe80::1%%eth0"`,
        ));

    it("the name of an interface has no character that keepalived, systemd or the shell would interpret", () => {
        const plan = (name: string) =>
            planCluster(pairCluster({ virtualIp: { address: "192.0.2.100", interface: name } }));
        for (const name of ["$_PWD", "a;b", "a%i", "a\\n", "`a`", 'a"']) {
            assert.throws(() => plan(name), /is not the name of a network interface/, name);
        }
        for (const name of ["eth0", "bond0.100", "br-lan_1", "enx001122334455"]) {
            assert.equal(plan(name).virtualIp?.interface, name);
        }
    });
});
