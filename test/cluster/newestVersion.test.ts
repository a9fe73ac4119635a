import { strict as assert } from "node:assert";
import { newestVersion as defaultRelease } from "../../toolchain/kubernetes/releases";
import { newestRelease } from "../support/lab/otherReleases";
import { UpgradeCluster } from "../support/lab/upgradeCluster";

describe(`Kubernetes ${newestRelease.kubernetes} @long`, function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: UpgradeCluster;

    describe("in a new cluster", () => {
        after(() => cluster?.remove());

        it("runs on three masters and a worker", async () => {
            await create("newest", newestRelease.kubernetes);
            await cluster.isUpgraded(newestRelease);
        });

        it("passes verify", passesVerify);

        it("passes kubeadm's end-to-end suite", () => cluster.passesSuite());
    });

    describe(`after ${defaultRelease.kubernetes}`, () => {
        before(() => create("to-newest", defaultRelease.kubernetes));
        after(() => cluster?.remove());

        it("reaches three masters and a worker without failed requests", async () => {
            cluster.declare(newestRelease.kubernetes);
            await cluster.underWrites(() => cluster.stack.upOrThrow());
            await cluster.isUpgraded(newestRelease);
        });

        it("passes verify", passesVerify);

        it("is the stack's version, and no changes are planned", () => {
            assert.equal(cluster.stack.output("kubernetesVersion"), newestRelease.kubernetes);
            assert.deepEqual(cluster.stack.plan(), []);
        });
    });

    async function create(name: string, version: string): Promise<void> {
        cluster = new UpgradeCluster(name);
        await cluster.lab.up(["lb", ...cluster.masters, ...cluster.workers]);
        cluster.declare(version);
        cluster.stack.upOrThrow();
    }

    function passesVerify(): void {
        const { status, output } = cluster.stack.verify();
        assert.equal(status, 0, output);
    }
});
