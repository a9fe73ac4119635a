import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { joinedMasters, previousCluster } from "../../components/cluster/previousCluster";
import { stepTypes } from "../../components/pulumi/pluginTypes";
import { stackOfRelease } from "../support/engine/release";
import type { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";

/** In alphabetical order. `prepare` brings new scripts, and `maintain` new settings of the node. */
const stepsOnWorker: Record<string, string[]> = {
    "0.1.0": ["hold", "hold", "maintain", "prepare"],
    "0.2.0": ["hold", "hold", "maintain", "prepare"],
    "05c9130": ["hold", "hold", "maintain", "prepare"],
    "0.3.0": ["maintain", "prepare"],
    "0.4.0": ["maintain", "prepare"],
    "0.5.0": ["maintain", "prepare"],
    "0.6.0": ["maintain", "prepare"],
};

/** Their states have no encryption. The first run adds the key, and the second one uses it. */
const unencrypted = ["0.1.0", "0.2.0"];

for (const version of Object.keys(stepsOnWorker)) {
    describe(`first 'pulumi up' after an update from version ${version}`, function () {
        this.timeout(300_000);

        let cluster: StandInCluster;
        before(async () => {
            cluster = await stackOfRelease(version, version === "05c9130" ? "." : undefined);
        });
        after(() => cluster?.remove());

        it("makes only the changes in the changelog, and deletes or replaces no steps", () => {
            const { resources } = JSON.parse(cluster.stack.export()).deployment;
            const previous = previousCluster(Object.fromEntries(resources.map((one) => [one.urn, one])), "release");
            assert.deepEqual([...previous.joined].sort(), ["m1", "m2", "m3", "w1"]);
            assert.match(
                joinedMasters(previous)
                    .map((one) => one.kubernetesVersion)
                    .join(),
                /^(1\.\d+\.\d+),\1,\1$/,
            );
            const plan = cluster.stack.plan();
            assertGolden(`plans/from-${version}.txt`, told(plan));
            const steps = plan.filter(({ type }) => stepTypes.includes(type));
            assert.deepEqual(
                steps.filter(({ operation }) => operation !== "update" && operation !== "create"),
                [],
            );
        });

        if (version === "05c9130") {
            it("keeps a worker's steps if the same run renames the cluster", () => {
                const file = join(cluster.stack.folder, "index.ts");
                const program = readFileSync(file, "utf8");
                const renamed = '"renamed", $1, { aliases: [{ name: "release" }] });';
                writeFileSync(file, program.replace(/(?<=KubeadmCluster.create\()\S+, (.*)\);/, renamed));
                const plan = told(cluster.stack.plan());
                writeFileSync(file, program);
                assert.match(plan, /^update \S+ renamed-w1-host/m);
                assert.doesNotMatch(plan, /^(delete|replace)/m);
            });
        }

        it("neither joins nor removes a worker, and plans no further changes", () => {
            cluster.stack.upOrThrow();
            if (unencrypted.includes(version)) {
                cluster.stack.upOrThrow();
            }
            assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21").sort(), stepsOnWorker[version]);
            assert.deepEqual(cluster.stack.plan(), []);
        });
    });
}

describe("first 'pulumi up' with --target after an update from version 0.4.0", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    after(() => cluster?.remove());

    it("changes a worker, adds one, and creates a resource that depends on the cluster", async () => {
        cluster = await stackOfRelease("0.4.0", ".");
        const file = join(cluster.stack.folder, "index.ts");
        const own = '$&\nnew pulumi.Stash("own", { input: cluster.kubernetesVersion }, { dependsOn: cluster });';
        writeFileSync(file, readFileSync(file, "utf8").replace(/.*KubeadmCluster.create.*/, own));
        cluster.configure(cluster.config({}, undefined, ["w1", "w2"]));
        const targets = ["**-w1-**", "**-w2**", "**-deletion-guard", "**::own"];
        const options = targets.flatMap((target) => ["--target", target]);
        assert.match(cluster.stack.planFile(...options), /release-w2-join/);
        cluster.stack.upOrThrow(...options);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21"), ["prepare", "maintain"]);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.22").sort(), ["hold", "hold", "join", "prepare"]);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.11"), []);
        assert.match(cluster.stack.stateFile(), /Stash::own"/);
    });
});

for (const version of unencrypted) {
    describe(`a state of version ${version} with runner: plugin`, function () {
        this.timeout(300_000);

        let cluster: StandInCluster;
        after(() => cluster?.remove());

        it("is updated, and no host joins or leaves", async () => {
            cluster = await stackOfRelease(version);
            cluster.configure(cluster.config({ runner: "plugin" }));
            assert.match(cluster.stack.upOrThrow().output, /No host joins or leaves/);
            cluster.stack.upOrThrow();
            const steps = [10, 11, 12, 13, 21].flatMap((number) => cluster.hosts.stepsOn(`127.0.0.${number}`));
            assert.ok(steps.includes("prepare"));
            assert.doesNotMatch(steps.join(), /found|join|leave|reset|remove/);
            assert.deepEqual(cluster.stack.plan(), []);
        });
    });
}
