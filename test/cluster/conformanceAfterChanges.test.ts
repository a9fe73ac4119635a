import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { runWithRetry, subsetOf } from "../conformance/subset";
import { listCases, provideImages, runCases } from "../conformance/suite";
import { to, UpgradeCluster } from "../support/lab/upgradeCluster";

describe("conformance of a cluster that has changed @long", function () {
    this.timeout(2_400_000);
    this.bail(true);

    let cluster: UpgradeCluster;
    let cases: string[];
    let pki: ClusterConfig["pki"];

    before(async () => {
        cases = subsetOf(listCases());
        assert.ok(cases.length >= 60, `only ${cases.length} cases`);
        cluster = new UpgradeCluster("changed");
        cluster.workers = ["w1", "w2"];
        await cluster.createEarlier();
    });
    after(() => cluster?.remove());

    // The upgrade comes first, because the suite is that of the new version.
    it("passes the subset after an upgrade", async () => {
        up();
        await cluster.isUpgraded();
        await provideImages(cluster, [...cluster.masters, ...cluster.workers], to);
        await passesSubset();
    });

    it("passes the subset after a rotation of the CAs", async () => {
        const publishedCa = () => cluster.kubectl("get", "configmap", "kube-root-ca.crt", "-o=jsonpath={.data.*}");
        const oldCa = publishedCa();
        for (pki of [{ rotate: "trust" }, { rotate: "sign" }, { generation: 2 }] as const) {
            up();
        }
        await passesSubset();
        assert.ok(!publishedCa().includes(oldCa));
    });

    it("passes the subset after a restore", async () => {
        const snapshot = cluster.stack.takeSnapshot();
        cluster.kubectl("create", "configmap", "later");
        const { status, output } = cluster.stack.restore(snapshot);
        assert.equal(status, 0, output);
        up("--refresh");
        assert.equal(cluster.kubectl("get", "configmap", "later", "--ignore-not-found"), "");
        await passesSubset();
    });

    it("passes the subset after growth to five masters and three workers", async () => {
        const added = ["m4", "m5", "w3"];
        await cluster.lab.up(added);
        cluster.masters.push("m4", "m5");
        cluster.workers.push("w3");
        up();
        await provideImages(cluster, added, to);
        await passesSubset();
    });

    function up(...options: string[]): void {
        cluster.stack.configure({ cluster: cluster.config(cluster.masters, cluster.workers, { pki }) });
        cluster.stack.upOrThrow(...options);
    }

    async function passesSubset(): Promise<void> {
        await cluster.consistsOf(cluster.masters, cluster.workers);
        const kubeconfig = cluster.kubeconfigFile();
        const started = Date.now();
        const { first, second } = await runWithRetry(cases, (names) => runCases(names, kubeconfig));
        console.log(`      (${cases.length} cases took ${Math.round((Date.now() - started) / 1000)} s)`);
        for (const { name, failure } of first) {
            console.log(`      (repeated: ${name}: ${failure?.slice(0, 500)})`);
        }
        assert.deepEqual(second, []);
    }
});
