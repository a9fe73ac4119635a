import { strict as assert } from "node:assert";
import { deliver, listFile } from "../../components/hostFiles/delivery";
import type { Cluster } from "../support/steps/cluster";
import { afterSteps, oneMaster, onStacked } from "../support/steps/situations";

describe("missing-volumes", function () {
    this.timeout(120_000);

    const folder = "/var/lib/volumes";
    const volumes = [
        `gone 2020-01-01T00:00:00Z kept ${folder}/gone/`,
        `empty 2020-01-01T00:00:00Z kept ${folder}/with space`,
        `given-up 2020-01-01T00:00:00Z given-up ${folder}/given-up`,
        `full 2020-01-01T00:00:00Z given-up ${folder}/full`,
        `of-this-disk 2999-01-01T00:00:00Z given-up ${folder}/unused`,
    ];

    async function missingOn(cluster: Cluster, host: string, ...args: string[]) {
        const input = async () => ({ args, stdin: deliver([listFile("volumes", volumes)]) });
        const { status, stdout, stderr } = await cluster.attempt({ host, name: "missing-volumes", input });
        assert.equal(status, 0, stderr);
        return stdout.match(/(?<=^missing=).*/gm);
    }

    async function withFolders(host: string) {
        const cluster = await afterSteps(oneMaster, onStacked("w1", "prepare"))();
        cluster.shell(host, `mkdir -p '${folder}/with space' ${folder}/full && touch ${folder}/full/rows`);
        return cluster;
    }

    it("blocks the kept volumes whose data a new host lacks, so that no folder can be made there", async () => {
        const cluster = await withFolders("w1");
        assert.deepEqual(await missingOn(cluster, "w1"), ["gone", "empty", "given-up"]);
        assert.deepEqual(await missingOn(cluster, "w1"), ["gone", "empty", "given-up"]);
        const blocked = `cd ${folder} && for one in gone 'with space' given-up full unused; do mkdir -p "$one" 2>/dev/null || echo "$one"; done`;
        assert.equal(cluster.shell("w1", blocked).trim(), "gone\nwith space");
    });

    it("blocks nothing on a node that runs, unless it has just restored the cluster", async () => {
        const cluster = await withFolders("m1");
        assert.equal(await missingOn(cluster, "m1"), null);
        await missingOn(cluster, "m1", "new");
        assert.deepEqual(await missingOn(cluster, "m1"), ["gone", "empty"]);
    });
});
