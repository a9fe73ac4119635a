import { strict as assert } from "node:assert";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { judgePlan } from "../../cli/checkPlan/judgement";
import { joinedMasters, previousCluster } from "../../components/cluster/previousCluster";
import { stepTypes } from "../../components/pulumi/pluginTypes";
import { stackOfRelease } from "../support/engine/release";
import { withShortPauses } from "../support/engine/shortPauses";
import { operationsOf } from "../support/engine/stack";
import type { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";
import { longIf } from "../support/long";
import { formatNames } from "../support/states/formats";

/** `prepare` brings new scripts, and `maintain` new settings of the node. */
const stepsOnWorker = ["prepare", "maintain"];

/** Steps that take a host out of the cluster, or wipe it. */
const undoing = /^(leave|reset|remove|release|uncordon)/;

/** The steps that undo something, as "21 leave", with the last number of the host's address. */
function undone({ hosts }: StandInCluster): string[] {
    return [10, 11, 12, 13, 21].flatMap((number) =>
        hosts.stepsOn(`127.0.0.${number}`).flatMap((step) => (undoing.test(step) ? `${number} ${step}` : [])),
    );
}

/** The names of the resources that have a command for their deletion. */
function storedDeletes({ stack }: StandInCluster): string[] {
    const { resources } = JSON.parse(stack.export()).deployment;
    return resources
        .filter(({ inputs, outputs }) => inputs?.delete ?? outputs?.delete)
        .map(({ urn }) => urn.split("::").at(-1));
}

/** One state with each runner. That of 0.2.0 has no holds, so its hosts would run a stored delete. */
const withEachRunner = ["0.2.0", "0.6.0"];

/** The oldest and the newest. test/states has the others, too. */
const inCi = ["0.1.0", "0.6.0"];

for (const version of formatNames) {
    describe(`first 'pulumi up' after an update from version ${version}${longIf(!inCi.includes(version))}`, function () {
        this.timeout(300_000);

        let cluster: StandInCluster;
        before(async () => {
            cluster = await stackOfRelease(version, version === "05c9130" ? "." : undefined);
        });
        after(() => cluster?.remove());

        it("makes only the changes in the changelog, and deletes or replaces no steps but holds", () => {
            const { resources } = JSON.parse(cluster.stack.export("--show-secrets")).deployment;
            const previous = previousCluster(Object.fromEntries(resources.map((one) => [one.urn, one])), "release");
            assert.deepEqual([...previous.joined].sort(), ["m1", "m2", "m3", "w1"]);
            assert.match(
                joinedMasters(previous)
                    .map((one) => one.kubernetesVersion)
                    .join(),
                /^(1\.\d+\.\d+),\1,\1$/,
            );
            const planFile = cluster.stack.planFile();
            const { passes, words } = judgePlan(planFile, {});
            assert.ok(passes && !/(?<!or )leaves?\.|wiped|is removed|Record|-record/.test(words), words);
            const plan = operationsOf(planFile);
            assertGolden(`plans/from-${version}.txt`, told(plan));
            const steps = plan.filter(({ type, name }) => stepTypes.includes(type) && !name.endsWith("-hold"));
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
                assert.doesNotMatch(plan, /^(delete|replace) (?!\S+:FormerRecord|.*-hold$)/m);
            });
        }

        if (withEachRunner.includes(version)) {
            it("must be a whole 'pulumi up'", () => {
                assert.match(cluster.stack.up("--target", "**-w1-**").output, /error: .*state migration/);
                const { output } = cluster.stack.pulumi(["destroy", "--yes", "--skip-preview", "--run-program"]);
                assert.match(output, /only 'pulumi up' updates it/);
            });
        }

        // test/states shows that no further changes are planned.
        it("neither joins nor removes a worker, and leaves no delete or login key in the state", () => {
            cluster.stack.upOrThrow();
            assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21"), stepsOnWorker);
            assert.deepEqual(undone(cluster), []);
            assert.deepEqual(storedDeletes(cluster), ["release-deletion-guard"]);
            const keyLine = readFileSync(cluster.hosts.privateKeyFile(), "utf8").split("\n")[4];
            assert.ok(!cluster.stack.export("--show-secrets").includes(keyLine), "the state has the login key");
        });
    });
}

for (const version of withEachRunner) {
    describe(`the run that takes the deletes out of a state of version ${version}${longIf(!inCi.includes(version))}`, function () {
        this.timeout(300_000);

        let cluster: StandInCluster;
        beforeEach(async () => {
            cluster = await stackOfRelease(version);
        });
        afterEach(() => cluster?.remove());

        const withWorker = (changes) => cluster.config({ workers: [{ ...cluster.config().workers[0], ...changes }] });
        const destroy = (...options) => cluster.stack.pulumi(["destroy", "--yes", "--skip-preview", ...options]);

        it("removes a host whose entry is gone, once, and after a failure of that host", () => {
            cluster.configure(cluster.config({}, undefined, []));
            cluster.hosts.fail("127.0.0.21");
            assert.match(cluster.stack.up().output, /error: .*w1: /);
            assert.deepEqual(undone(cluster), ["21 leave"]);
            cluster.hosts.fail("127.0.0.21", false);
            cluster.stack.upOrThrow();
            assert.deepEqual(undone(cluster), ["21 leave", "21 leave", "21 reset"]);
            assert.doesNotMatch(cluster.stack.export(), /release-w1|FormerRecord/);
        });

        if (version === "0.2.0") {
            it("runs nothing on a host that is lost, also when its entry goes", () => {
                cluster.configure(withWorker({ lost: true }));
                cluster.stack.upOrThrow();
                assert.deepEqual(storedDeletes(cluster), ["release-deletion-guard"]);
                cluster.configure(cluster.config({}, undefined, []));
                cluster.stack.upOrThrow();
                assert.deepEqual([undone(cluster), cluster.hosts.stepsOn("127.0.0.21")], [[], []]);
            });
        }

        it("runs nothing on a paused worker, which can leave later", () => {
            cluster.configure(withWorker({ paused: true }));
            cluster.stack.upOrThrow();
            assert.deepEqual(storedDeletes(cluster), ["release-deletion-guard"]);
            assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21"), []);
            cluster.configure(cluster.config({}, undefined, []));
            cluster.stack.upOrThrow();
            assert.deepEqual(undone(cluster), ["21 leave", "21 reset"]);
        });

        if (version === "0.2.0") {
            it("leaves no delete if its engine is killed, and the next run completes it", async () => {
                cluster.stack.variables.PULUMI_SKIP_CHECKPOINTS = undefined;
                cluster.hosts.freeze();
                const engine = cluster.stack.startUp((words) => {
                    if (/-(host|install-load-balancer) updating/.test(words)) {
                        engine.kill("SIGKILL");
                    }
                });
                await once(engine, "exit");
                cluster.hosts.thaw();
                cluster.stack.clearInterruptedRun();
                assert.deepEqual(
                    storedDeletes(cluster).filter((name) => name !== "release-deletion-guard"),
                    [],
                );
                assert.match(destroy().output, /--run-program/);
                cluster.stack.variables.PULUMI_SKIP_CHECKPOINTS = "true";
                cluster.stack.upOrThrow();
                assert.doesNotMatch(cluster.stack.export(), /FormerRecord/);
                assert.deepEqual(undone(cluster), []);
            });
        }

        it("can be followed by a destroy if it fails before it has saved a record", () => {
            const config = cluster.config();
            cluster.configure({ ...config, workers: [{ ...config.workers[0], ssh: { user: "nobody" } }] });
            assert.match(withShortPauses(cluster.stack, () => cluster.stack.up()).output, /cannot reach w1/);
            cluster.configure(config);
            // Those of 0.2.0 have no guard, and nothing else shows a destroy.
            const { output } = destroy("--run-program");
            assert.equal(undone(cluster).length, version === "0.2.0" ? 0 : 5, output);
        });
    });
}

describe("'pulumi up' with --target @long", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    after(() => cluster?.remove());

    it("changes a worker, adds one, and creates a resource that depends on the cluster", async () => {
        cluster = await stackOfRelease("0.4.0", ".");
        cluster.stack.upOrThrow();
        const before = cluster.hosts.commands().length;
        const file = join(cluster.stack.folder, "index.ts");
        const own = '$&\nnew pulumi.Stash("own", { input: cluster.kubernetesVersion }, { dependsOn: cluster });';
        writeFileSync(file, readFileSync(file, "utf8").replace(/.*KubeadmCluster.create.*/, own));
        const config = cluster.config({}, undefined, ["w1", "w2"]);
        config.workers[0].drained = true;
        cluster.configure(config);
        const targets = ["**-w1-**", "**-w2**", "**-deletion-guard", "**::own"];
        const options = targets.flatMap((target) => ["--target", target]);
        assert.match(cluster.stack.planFile(...options), /release-w2-join/);
        cluster.stack.upOrThrow(...options);
        const steps = cluster.hosts
            .commands()
            .slice(before)
            .flatMap((one) => /^127.0.0.(\d+) .*\/step ([a-z-]+)/.exec(one)?.slice(1).join(" ") ?? []);
        assert.deepEqual(steps.sort(), ["21 drain", "22 join", "22 prepare"]);
        assert.match(cluster.stack.stateFile(), /Stash::own"/);
    });
});

describe("a state of version 0.1.0 with runner: plugin @long", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    after(() => cluster?.remove());

    it("is updated, and no host joins or leaves", async () => {
        cluster = await stackOfRelease("0.1.0");
        cluster.configure(cluster.config({ runner: "plugin" }));
        assert.match(cluster.stack.upOrThrow().output, /No host joins or leaves/);
        cluster.stack.upOrThrow(); // uses the encryption key that the first run has added
        const steps = [10, 11, 12, 13, 21].flatMap((number) => cluster.hosts.stepsOn(`127.0.0.${number}`));
        assert.ok(steps.includes("prepare"));
        assert.doesNotMatch(steps.join(), /found|join|leave|reset|remove/);
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
