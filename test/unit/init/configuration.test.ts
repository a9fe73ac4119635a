import { strict as assert } from "node:assert";
import { parse } from "yaml";
import { configurationOf, type Host, namesIn } from "../../../cli/init/configuration";
import { natWarnings } from "../../../cli/init/natWarnings";
import { type InitOptions, requestOf } from "../../../cli/init/request";
import { withCluster } from "../../../cli/init/stackFile";
import { parseTarget } from "../../../cli/init/target";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("the configuration that init writes", () => {
    const request = (options: Partial<InitOptions>) => requestOf({ stack: "prod", cwd: ".", ...options });

    /** @param names that the hosts have; the first has the address 192.0.2.1 */
    function written(options: Partial<InitOptions>, ...names: string[]): { config: ClusterConfig; hosts: Host[] } {
        const { hosts: unasked, settings } = request(options);
        planCluster(configurationOf(unasked, settings));
        const hosts = unasked.map((host, index) => ({
            ...host,
            told: { name: names[index] ?? "", addresses: [`192.0.2.${index + 1}`] },
        }));
        const config = configurationOf(hosts, settings);
        planCluster(config);
        return { config, hosts };
    }

    it("takes hosts as [USER@]HOST[:PORT]", () => {
        assert.deepEqual(
            ["a.example", "ops@192.0.2.1:2222", "[2001:db8::1]", "me@corp@[2001:db8::1]:22"].map((text) =>
                parseTarget("--master", text),
            ),
            [
                { host: "a.example" },
                { user: "ops", host: "192.0.2.1", port: 2222 },
                { host: "2001:db8::1" },
                { user: "me@corp", host: "2001:db8::1", port: 22 },
            ],
        );
        for (const text of [
            "",
            "@a",
            "a@",
            "2001:db8::1",
            "[a]",
            "a:0",
            "a:65536",
            "a:",
            "a,b",
            "-oX",
            "-x@a",
            "a b@c",
            "192.0.2.256",
            "ssh://a",
        ]) {
            assert.throws(() => parseTarget("--master", text), /^Error: --master .*The form is/, text);
        }
    });

    it("names the flags that are missing", () => {
        assert.throws(() => request({ endpoint: "a" }), /no master/);
        assert.throws(() => request({ master: ["a"] }), /--load-balancer.*--virtual-ip.*--endpoint/);
        assert.throws(() => request({ master: ["a"], loadBalancer: ["b", "c"] }), /Add --virtual-ip/);
        assert.throws(() => request({ master: ["a"], settings: "Pulumi.dev.yaml" }), /below kubeadm-ha:cluster/);
    });

    it("has a shared user once, and nodeIp only where host is not the address", () => {
        const master = ["ops@192.0.2.1", "ops@[2001:db8::2]", "ops@203.0.113.1:2201", "ops@203.0.113.1:2202"];
        const { config } = written({ master, endpoint: "api.example.com" }, "a", "b", "c", "d");
        assert.deepEqual([config.ssh?.user, config.endpoint], ["ops", "api.example.com:6443"]);
        assert.deepEqual(config.masters, [
            { name: "a", host: "192.0.2.1" },
            { name: "b", host: "2001:db8::2", nodeIp: "192.0.2.2" },
            { name: "c", host: "203.0.113.1", nodeIp: "192.0.2.3", ssh: { port: 2201 } },
            { name: "d", host: "203.0.113.1", nodeIp: "192.0.2.4", ssh: { port: 2202 } },
        ]);
    });

    it("comes with a warning if the nodes would use the public address of a load balancer behind NAT", () => {
        const warnings = (options: Partial<InitOptions>): string => {
            const { config, hosts } = written({ master: ["a"], loadBalancer: ["203.0.113.1"], ...options });
            return natWarnings(hosts, config).join();
        };
        const advice = /'endpoint: 192.0.2.2:6443' and 'clientAccess: \{ endpoint: "203.0.113.1:6443" \}'/;
        assert.match(warnings({}), advice);
        assert.equal(warnings({ loadBalancer: ["192.0.2.2"] }), "");
        assert.equal(warnings({ loadBalancer: ["lb.example.com"] }), "");
        assert.equal(warnings({ endpoint: "api.example.com" }), "");
    });

    it("has the hosts' own names if they are valid and distinct", () => {
        const options = {
            master: ["a", "b", "c"],
            worker: ["d", "e", "f"],
            loadBalancer: ["g", "h"],
            virtualIp: "192.0.2.100",
        };
        const { config, hosts } = written(
            options,
            "debian",
            "debian",
            "CP.example",
            "m1",
            "no_name",
            "localhost",
            "m1",
            "edge",
        );
        assert.deepEqual(namesIn(config, hosts), ["m2", "m3", "cp.example", "m1", "w1", "w2", "lb1", "edge"]);
        assert.deepEqual(written({ master: ["a"], loadBalancer: ["b"] }, "lb", "lb").config.loadBalancers, [
            { name: "lb1", host: "b" },
        ]);
    });

    it("has one load balancer in the list, with its own address only for a virtual IP address", () => {
        const balancers = (more: Partial<InitOptions>) =>
            written({ master: ["a"], loadBalancer: ["b"], ...more }).config.loadBalancers;
        assert.deepEqual(balancers({}), [{ name: "lb", host: "b" }]);
        assert.deepEqual(balancers({ virtualIp: "192.0.2.100" }), [{ name: "lb", host: "b", nodeIp: "192.0.2.2" }]);
    });

    it("adds the hosts of the settings to those of the flags", () => {
        const { hosts, settings } = request({ master: ["a"], worker: ["b"], endpoint: "api" });
        const { workers } = configurationOf(hosts, { ...settings, workers: [{ name: "w1", host: "c" }] });
        assert.deepEqual(
            workers?.map(({ name, host }) => `${name} ${host}`),
            ["w2 b", "w1 c"],
        );
    });

    it("keeps the login of a flag away from the hosts and the bastion of the settings", () => {
        const { hosts, settings } = request({ master: ["ops@a:2222"], endpoint: "api" });
        for (const more of [{ workers: [{ name: "w9", host: "x" }] }, { ssh: { bastion: { host: "j" } } }]) {
            const { ssh, masters } = configurationOf(hosts, { ...settings, ...more });
            assert.deepEqual(
                [ssh?.user, ssh?.port, masters[0].ssh],
                [undefined, undefined, { user: "ops", port: 2222 }],
            );
        }
    });

    it("reads back from the stack file, also with names that look like numbers", () => {
        const config = smallCluster({ workers: [{ name: "1e3", host: "2001:db8::1", labels: { a: "yes" } }] });
        for (const present of ["", "config: {}\n", "# mine\nencryptionsalt: salt\nconfig:\n"]) {
            const text = withCluster("file", present, config);
            assert.deepEqual(parse(text, { version: "1.1" }), {
                ...parse(present),
                config: { "kubeadm-ha:cluster": config },
            });
            assert.match(text, /^ {6}- \{ name: "1e3", .*\}$/m);
            assert.equal(withCluster("file", text, config), text);
        }
    });
});
