import { strict as assert } from "node:assert";
import { configurationOf } from "../../../cli/init/configuration";
import { type InitOptions, requestOf } from "../../../cli/init/request";
import { adoptionOf, parseCluster } from "../../../cli/init/runningCluster";
import { planCluster } from "../../../config/clusterPlan";
import { discovered, nodeLine } from "../../support/discovered";
import { clusterConfiguration } from "../../support/masterByHand";

describe("init --from", () => {
    const m1 = nodeLine("m1", "master", "192.0.2.11");

    /** Each named host has the address by which it is named. */
    function adoption(output: string, options: Partial<InitOptions> = { endpoint: "api" }) {
        const { hosts, settings } = requestOf({ stack: "prod", cwd: ".", from: "ops@192.0.2.11", ...options });
        const asked = hosts.map((host) => ({ ...host, told: { name: "", addresses: [host.target.host] } }));
        const cluster = parseCluster(output.split("\n").map((line) => line.split("\t")));
        const result = adoptionOf(cluster, { hosts: asked, settings }, { user: "ops" });
        const findings = result.findings.map(({ level, words, advice }) => `${level}: ${words}; ${advice}`);
        return { config: configurationOf(result.hosts, result.settings, result.otherNodes), findings };
    }

    it("lists the nodes before new hosts, and takes the settings that must match", () => {
        const configuration = `${clusterConfiguration.replace("10.96.0.0/12", "172.30.0.0/16")}controlPlaneEndpoint: api.example.com\nclusterName: shop\nimageRepository: registry.k8s.io`;
        const nodes = [nodeLine("a", "master", "192.0.2.10"), m1, nodeLine("w", "worker", "2001:db8::1 192.0.2.21")];
        const { config, findings } = adoption(discovered({ nodes, configuration }), {
            master: ["ops@192.0.2.13"],
            worker: ["me@192.0.2.21:2222"],
        });
        assert.deepEqual(findings, []);
        const ssh = { user: "ops" };
        assert.deepEqual(config, {
            kubernetesVersion: "1.37.2",
            ssh: { knownHosts: "./known_hosts" },
            endpoint: "api.example.com:6443",
            network: { cni: "none", serviceSubnet: "172.30.0.0/16" },
            kubeadm: { clusterConfiguration: { clusterName: "shop" } },
            masters: [
                { name: "a", host: "192.0.2.10", ssh, adopt: true },
                { name: "m1", host: "192.0.2.11", ssh, adopt: true },
                { name: "m2", host: "192.0.2.13", ssh },
            ],
            workers: [{ name: "w", host: "192.0.2.21", ssh: { user: "me", port: 2222 } }],
        });
        assert.ok(planCluster(config).adopted);
    });

    it("leaves out workers that cannot be adopted, and says so", () => {
        const nodes = [{ ready: "Unknown" }, { runtime: "cri-o://1.36.0" }, { version: "v1.36.3" }].map(
            (fault, index) => nodeLine(`w${index}`, "worker", `192.0.2.2${index}`, fault),
        );
        const { config, findings } = adoption(discovered({ nodes: [m1, ...nodes] }));
        assert.equal(config.workers, undefined);
        assert.deepEqual(
            findings.map((words) => words.split(",")[0]),
            [
                "yellow: worker w0 is not Ready",
                "yellow: worker w1 runs cri-o://1.36.0",
                "yellow: worker w2 has kubelet 1.36.3",
            ],
        );
    });

    it("gives no new host the name of a worker that is left out", () => {
        const nodes = [m1, nodeLine("w1", "worker", "192.0.2.21", { ready: "Unknown" })];
        const { config } = adoption(discovered({ nodes }), { endpoint: "api", worker: ["192.0.2.22"] });
        assert.equal(config.workers?.[0].name, "w2");
    });

    it("refuses to reach a master by the virtual IP address, which can move", () => {
        const { hosts, settings } = requestOf({ stack: "prod", cwd: ".", from: "192.0.2.100" });
        const asked = [{ ...hosts[0], told: { name: "m1", addresses: ["192.0.2.100", "192.0.2.11"] } }];
        const output = discovered({ nodes: [m1], configuration: "controlPlaneEndpoint: 192.0.2.100:6443" });
        const cluster = parseCluster(output.split("\n").map((line) => line.split("\t")));
        const [{ level, words, advice }] = adoptionOf(cluster, { hosts: asked, settings }, {}).findings;
        assert.match(`${level}: ${words}; ${advice}`, /^red: 192.0.2.100 is the endpoint.*192.0.2.11/);
    });

    const master = (fault: object) => ({ nodes: [nodeLine("m1", "master", "192.0.2.11", fault)] });
    const obstacles: [string, RegExp, Partial<InitOptions>?][] = [
        [discovered(), /^red: .*no controlPlaneEndpoint.*--load-balancer/, {}],
        [discovered({ configuration: "controlPlaneEndpoint: old:6443" }), /^yellow: .*has the endpoint old:6443/],
        [discovered(master({ ready: "False" })), /^red: master m1 is not Ready/],
        [discovered(master({ runtime: "containerd://1.7.28" })), /^red: .*containerd: \{ upgrade: true \}/],
        [discovered({ ...master({ version: "v1.30.1" }), version: "1.30.1" }), /^red: Kubernetes 1.30.1 is not one of/],
        [discovered({ cgroupDriver: "cgroupfs" }), /^red: kubelet has the cgroup driver cgroupfs/],
        [discovered({ configuration: 'networking: {podSubnet: "10.0.0.0/16,fd00::/56"}' }), /^red: .*IPv6/],
        [
            discovered({ nodes: [m1, nodeLine("w", "worker", "192.0.2.21")] }),
            /^red: 192.0.2.21 is the worker w.*--worker/,
            { endpoint: "api", master: ["192.0.2.21"] },
        ],
        ["red\tthe etcd of this cluster is not on its masters\tno way", /^red: the etcd of this cluster/],
    ];
    for (const [output, words, options] of obstacles) {
        it(`says ${words.source}`, () => {
            const { findings } = adoption(output, options);
            assert.equal(findings.length, 1, findings.join("\n"));
            assert.match(findings[0], words);
        });
    }
});
