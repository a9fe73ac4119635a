import { strict as assert } from "node:assert";
import { runWithRetry, subsetOf } from "../conformance/subset";
import { listCases, provideImages, runCases } from "../conformance/suite";
import { cluster, describePart } from "../support/lab/parts";
import { to } from "../support/lab/upgradeCluster";

describePart("conformance", { application: true, version: to }, () => {
    it("passes the subset of the conformance cases", async () => {
        const cases = subsetOf(listCases());
        assert.ok(cases.length >= 60, `only ${cases.length} cases`);
        await provideImages(cluster, [...cluster.masters, ...cluster.workers], to);
        const kubeconfig = cluster.kubeconfigFile();
        const { first, second } = await runWithRetry(cases, (names) => runCases(names, kubeconfig));
        for (const { name, failure } of first) {
            console.log(`      (repeated: ${name}: ${failure?.slice(0, 500)})`);
        }
        assert.deepEqual(second, []);
    });
});
