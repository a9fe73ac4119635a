import { cluster, describePart } from "../support/lab/parts";
import { lastRelease, updateUnderClients } from "../support/lab/update";
import { atVersion, earlierVersion, etcdBetweenTag, from, to } from "../support/lab/upgradeCluster";

const needs = { application: true, createdBy: lastRelease, hosts: ["m1", "m2", "m3", "w1", "w2"], version: from };

/** Requests to a master without power fail. `underWrites` still requires each acknowledged write. */
const anyFailure = /./;

describePart("the life of a cluster that the last release has created", needs, () => {
    it("is updated with the same Nodes and containers", () => updateUnderClients(cluster));

    it("grows", async () => {
        await cluster.add("m4");
        await cluster.underClients(() => cluster.up());
        await cluster.hasItsHosts();
    });

    it("loses a master, and no write", async () => {
        const loseMaster = async () => {
            await cluster.lose("m2");
            cluster.noticesLossOf("m2");
            cluster.upWithHosts({ m2: { lost: true } });
        };
        await cluster.underWrites(loseMaster, "m1", anyFailure);
        cluster.upWithHosts({ m2: null });
        await cluster.hasItsHosts();
    });

    it("is upgraded, although the engine is killed", async () => {
        cluster.change(atVersion(to));
        await cluster.underClients(() => cluster.upKilledAndContinued("m3: begins its upgrade"));
        await cluster.isUpgraded();
    });

    it("is rolled back", async () => {
        await cluster.underClients(() => cluster.up({ ...atVersion(from), upgrade: { rollBackFrom: to } }));
        await cluster.isUpgraded({ ...earlierVersion, etcdImageTag: etcdBetweenTag });
        cluster.application.isIntact();
    });

    it("is destroyed", async () => {
        cluster.up({ upgrade: undefined, protect: false });
        cluster.destroy();
        await cluster.areClean(["m1", "m3", "m4", "w1", "w2"]);
    });
});
