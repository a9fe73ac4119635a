import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { type ClusterPlan, planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { readStack } from "../../../config/stackConfig";
import { ConfigError } from "../../../config/validation/configError";
import { hostKey, smallCluster } from "../../support/configs/examples";

const planOf = (changes: object): ClusterPlan => planCluster({ ...smallCluster(), ...changes } as ClusterConfig);
const worker = (fields: object): object => ({ workers: [{ name: "w1", host: "192.0.2.21", hostKey, ...fields }] });

function errorOf(changes: object): ConfigError {
    try {
        planOf(changes);
    } catch (error) {
        assert.ok(error instanceof ConfigError, String(error));
        return error;
    }
    assert.fail("accepted");
}

describe("values as people write them", () => {
    afterEach(() => pulumi.runtime.setAllConfig({}));

    it("a version may begin with a v", () => assert.deepEqual(planOf({ kubernetesVersion: "v1.37.2" }), planOf({})));

    it("numbers and booleans may be in quotes", () => {
        const settings = (as: (value: unknown) => unknown): object => ({
            ssh: { port: as(2222) },
            loadBalancer: { host: "192.0.2.10", hostKey, port: as(8443) },
            ...worker({ drained: as(false), ssh: { bastion: { host: "192.0.2.1", port: as(22) } } }),
            retainDataDays: as(0),
            protect: as(true),
            encryption: as(false),
            kubeadm: {
                kubeletConfiguration: { maxPods: as(200), podPidsLimit: as(4096), systemReserved: { cpu: "1" } },
                kubeProxyConfiguration: { ipvs: { strictARP: as(true) } },
            },
        });
        assert.deepEqual(planOf(settings(String)), planOf(settings((value) => value)));
    });

    it("text stays text beside them", () => {
        const labels = { rack: "7", gpu: "true" };
        const plan = planOf({ ssh: { port: "22", user: "1000" }, containerd: { a: "1" }, ...worker({ labels }) });
        assert.deepEqual([plan.ssh.user, plan.containerd, plan.workers[0].labels], ["1000", { a: "1" }, labels]);
    });

    it("the stack's configuration has the usual form", () => {
        const written = { ...smallCluster(), kubernetesVersion: "v1.37.2", protect: "false" };
        pulumi.runtime.setAllConfig({ "kubeadm-ha:cluster": JSON.stringify(written) });
        const { kubernetesVersion, protect } = readStack(new pulumi.Config("kubeadm-ha"));
        assert.deepEqual([kubernetesVersion, protect], ["1.37.2", false]);
    });

    it("a port in quotes must be a port", () => {
        for (const port of ["0", "65536", "022", "22.0", " 22", "0x16", ""]) {
            assert.deepEqual(
                errorOf({ ssh: { port } }).mistakes.map(({ path }) => path),
                ["cluster.ssh.port"],
            );
        }
    });

    it("a date without quotes is not passed on silently", () => {
        const value = "2026-01-02 00:00:00 +0000 UTC"; // from `pulumi config --json` 3.279.0, for 2026-01-02
        assert.match(errorOf(worker({ labels: { bought: value } })).message, /put the date in quotes/);
        const kubeadm = { clusterConfiguration: { apiServer: { extraEnvs: [{ name: "SINCE", value }] } } };
        assert.match(planOf({ kubeadm }).warnings.join(), /put the date in quotes/);
    });

    it("an Output is a mistake also where the schema accepts any value", () => {
        const secret = pulumi.secret("x");
        const kubeadm = { kubeletConfiguration: { logging: { format: secret }, providerID: secret } };
        assert.deepEqual(
            errorOf({ containerd: { mirrors: [{ password: secret }] }, kubeadm }).mistakes.map(({ path }) => path),
            [
                "cluster.containerd.mirrors[0].password",
                "cluster.kubeadm.kubeletConfiguration.logging.format",
                "cluster.kubeadm.kubeletConfiguration.providerID",
            ],
        );
    });

    it("the advice for the labels 007 and 1.10 has neither 7 nor 1.1", () => {
        const { mistakes } = errorOf(worker({ labels: { agent: 7, release: 1.1 } }));
        assert.equal(mistakes.length, 2);
        for (const { words } of mistakes) {
            assert.match(words, /^\D*put it in quotes\D*$/);
        }
    });
});

describe("many equal mistakes", () => {
    const workers = (count: number): object[] =>
        Array.from({ length: count }, (_, index) => ({ name: `W${index}`, host: `w${index}.example.com`, hostKey }));

    it("are a few lines and a count, and hide no other mistake", () => {
        const { message, mistakes } = errorOf({
            workers: [...workers(1000), { name: "w".repeat(64), host: "192.0.2.21", hostKey }],
            network: { podSubnet: "10.128.0.0/9" },
        });
        const lines = message.split("\n");
        assert.equal(mistakes.length, 1001);
        assert.equal(lines.length, 8, message);
        assert.match(lines[0], /^1001 mistakes/);
        assert.equal(
            lines[6],
            "  - cluster.workers[5].name: has the same mistake, and so have 994 more, up to cluster.workers[999].name",
        );
        assert.match(lines[7], /workers\[1000\]\.name: .* has 64 characters/);
    });

    it("are all listed if a count would be no shorter", () =>
        assert.equal(errorOf({ workers: workers(6) }).message.match(/is not a DNS name/g)?.length, 6));
});
