import { strict as assert } from "node:assert";
import { output } from "@pulumi/pulumi";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { ConfigError } from "../../../config/validation/configError";
import type { BadConfig } from "../../support/configs/badConfig";
import { badConfigs } from "../../support/configs/badConfigs";
import { smallCluster } from "../../support/configs/examples";
import { assertGolden } from "../../support/golden";

/** Error for an invalid configuration. */
function errorOf({ title, cluster, masterCount }: BadConfig): ConfigError {
    try {
        planCluster(cluster as ClusterConfig, masterCount);
    } catch (error) {
        assert.ok(error instanceof ConfigError, `${title}: ${error}`);
        return error;
    }
    throw new assert.AssertionError({ message: `accepted: ${title}` });
}

describe("configuration errors", () => {
    for (const [theme, cases] of Object.entries(badConfigs)) {
        it(`have the expected messages: ${theme} (${cases.length})`, () => {
            const said = cases.map((bad) => `## ${bad.title}\n${errorOf(bad).message}\n`);
            assertGolden(`mistakes/${theme}.txt`, said.join("\n"));
        });
    }

    it("do not hide each other: overlapping networks are reported with every other error", () => {
        for (const { title, cluster, masterCount } of Object.values(badConfigs).flat()) {
            if (typeof cluster !== "object" || cluster === null || "network" in cluster) {
                continue;
            }
            const overlapping = { ...cluster, network: { podSubnet: "10.96.0.0/16" } };
            const { mistakes } = errorOf({ title, cluster: overlapping, masterCount });
            assert.ok(mistakes.length > 1, title);
            assert.ok(
                mistakes.some(({ words }) => words.includes("overlaps")),
                title,
            );
        }
    });

    it("contain no messages of the schema validator and no secrets", () => {
        for (const bad of Object.values(badConfigs).flat()) {
            assert.doesNotMatch(
                errorOf(bad).message,
                /Invalid|expected|undefined|\[object|PRIVATE KEY-|c2VjcmV0/,
                bad.title,
            );
        }
    });

    it("do not show the placeholder of a missing name or address", () => {
        const [m1, ...others] = smallCluster().masters;
        const onMasters = { loadBalancer: undefined, virtualIp: { address: "192.0.2.100" } };
        for (const [missing, changes] of [
            ["host", onMasters],
            ["name", { endpoint: `${m1.host}:6443` }],
            ["name", { loadBalancer: { host: m1.host } }],
        ] as const) {
            const cluster = smallCluster({ ...changes, masters: [{ ...m1, [missing]: undefined }, ...others] });
            const paths = errorOf({ title: missing, cluster }).mistakes.map(({ path }) => path);
            assert.deepEqual(paths, [`cluster.masters[0].${missing}`]);
        }
    });

    it("name each setting that gives the cluster an endpoint", () => {
        const { message } = errorOf({ title: "no endpoint", cluster: smallCluster({ loadBalancer: undefined }) });
        assert.match(message, /cluster.endpoint: is missing.*cluster.loadBalancers .*cluster.virtualIp /);
    });

    it("are reported for settings that are Pulumi outputs", () => {
        const cluster = smallCluster({
            endpoint: output("x:1") as never,
            loadBalancer: output({ host: "x" }) as never,
        });
        const words =
            "is a Pulumi Output, but must be a plain value, because the cluster is planned before any resource is created. For addresses and host keys from other resources, use 'await KubeadmCluster.create(name, args)'";
        assert.deepEqual(errorOf({ title: "outputs", cluster }).mistakes, [
            { path: "cluster.endpoint", words },
            { path: "cluster.loadBalancer", words },
        ]);
    });

    it("are tested with at least 60 configurations", () => {
        assert.ok(Object.values(badConfigs).flat().length >= 60);
    });
});
