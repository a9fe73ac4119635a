import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { hostStepType, stashType } from "../../components/pulumi/pluginTypes";
import { withoutResources } from "../support/engine/earlierState";
import { withShortPauses } from "../support/engine/shortPauses";
import { StandInCluster } from "../support/engine/standInCluster";

/** Resource in the JSON of `pulumi stack export`. */
interface Resource {
    urn: string;
    type: string;
}

describe("steps of this project's plugin (package/hostStep.ts)", function () {
    this.timeout(300_000);

    const address = "127.0.0.21";
    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("workers");
        cluster.configure(cluster.config({ runner: "plugin" }));
    });
    after(() => cluster?.remove());

    it("need the plugin, which Pulumi.yaml names", () => {
        const file = join(cluster.stack.programFolder, "Pulumi.yaml");
        const project = readFileSync(file, "utf8");
        writeFileSync(file, project.replace(/^plugins:[\s\S]*/m, ""));
        const { status, output } = cluster.stack.up();
        writeFileSync(file, project);
        assert.notEqual(status, 0);
        assert.match(output, /error: Pulumi.yaml does not name the plugin kubeadm-ha/);
    });

    it("need less than 20 KB of state for a worker, which has no certificate and no scripts", () => {
        cluster.stack.upOrThrow();
        const steps = stepsOfWorker(cluster.stack.export());
        assert.equal(steps.length, 4);
        const size = steps.reduce((sum, step) => sum + JSON.stringify(step).length, 0);
        assert.ok(size < 20_000, `${size} bytes`);
        const [host, join, node, record] = stepsOfWorker(cluster.stack.export("--show-secrets")).map((one) =>
            JSON.stringify(one),
        );
        assert.doesNotMatch(host + join + node + record, /CERTIFICATE|client-key|#!/);
        assert.doesNotMatch(host + join + node, /PRIVATE KEY/);
    });

    it("need two connections for a new worker, one for its volumes, three to check the result, and none for a new login key", () => {
        const before = cluster.hosts.connections();
        cluster.configure(cluster.config({}, undefined, ["w1", "w2"]));
        cluster.stack.upOrThrow("--target", "**-w2**", "--target-dependents");
        assert.equal(cluster.hosts.connections() - before, 2 + 1 + 3);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.22").sort(), ["join", "prepare"]);

        const earlier = cluster.hosts.stepsOn(address);
        const ssh = { port: cluster.hosts.port, privateKeyFile: cluster.hosts.privateKeyFile("next") };
        cluster.configure(cluster.config({ ssh }, undefined, ["w1", "w2"]));
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.hosts.stepsOn(address), earlier);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("run again on a worker with a new host key, which may have been reinstalled, and on one with a new address", () => {
        const { workers = [], ...rest } = cluster.config({}, undefined, ["w1", "w2"]);
        const [w1, w2] = workers;
        const before = cluster.hosts.stepsOn(address).length;
        const changed = [
            { ...w1, hostKey: cluster.hosts.otherHostKey },
            { ...w2, host: "127.0.0.29" },
        ];
        cluster.configure({ ...rest, workers: changed });
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.hosts.stepsOn(address).slice(before).sort(), ["maintain", "prepare"]);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.29").sort(), ["maintain", "prepare"]);
    });

    it("leave the cluster and reset the host if the worker is removed", () => {
        cluster.configure(cluster.config({}, undefined, ["w1"]));
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.29").slice(-2), ["leave", "reset"]);
    });

    it("name the host and the reason if it cannot be reached", () => {
        cluster.configure(cluster.config({}, undefined, ["w1", "w3"]));
        cluster.hosts.switchOff();
        const { status, output } = withShortPauses(cluster.stack, () => cluster.stack.up());
        assert.notEqual(status, 0);
        assert.match(output, /w3 does not answer: 127\.0\.0\.23 was not reached in 16 attempts: connect ECONNREFUSED/);
    });

    it("say how to remove a worker that does not come back", () => {
        cluster.stack.import(withoutResources(cluster.stack.export(), /-deletion-guard$/));
        const target = ["--run-program", "--target", "**workers-w1-record", "--target-dependents"];
        const options = ["--yes", "--skip-preview", "--non-interactive", "--color", "never"];
        assert.match(
            withShortPauses(cluster.stack, () => cluster.stack.pulumi(["destroy", ...target, ...options])).output,
            /127\.0\.0\.21 was not reached.*\s+If the host will not come back, .*pulumi state delete '\S+workers-w1-record'/,
        );
    });
});

function stepsOfWorker(exported: string): Resource[] {
    const { deployment } = JSON.parse(exported) as { deployment: { resources: Resource[] } };
    return deployment.resources
        .filter(({ urn, type }) => [hostStepType, stashType].includes(type) && urn.includes("-w1-"))
        .sort((one, other) => nameInUrn(one.urn).localeCompare(nameInUrn(other.urn)));
}
