import { strict as assert } from "node:assert";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { engines } from "../../package.json";
import { projectFolder } from "../../toolchain/projectState";
import { versions } from "../../toolchain/versions";
import { github, githubSteps, gitlab, runOnGithub, runOnGitlab } from "../support/engine/ciExample";

const label = "allow-master-removal";
/** Plan that the real engine created (test/preview/ciCheck.test.ts). */
const plan = (name: string) => join(projectFolder, "test", "golden", "plans", "ci", `${name}.json`);

describe("CI examples", () => {
    for (const [name, run] of [
        ["github-actions.yml", runOnGithub],
        ["gitlab-ci.yml", runOnGitlab],
    ] as const) {
        describe(name, () => {
            it("passes a plan that adds a master", () => {
                const { passes, log } = run({ plan: plan("grow") });
                assert.match(log, / m6 joins\./);
                assert.ok(passes, log);
            });

            it("fails for a plan that removes masters, even with unrelated labels", () => {
                const outcome = run({ plan: plan("shrink"), labels: ["big", `not-${label}`] });
                assert.match(outcome.log, /Refused[\s\S]*master plan-m5 leaves/);
                assert.ok(!outcome.passes);
                if ("summary" in outcome) {
                    assert.match(outcome.summary as string, /^### Plan of plan[\s\S]*Refused/);
                }
            });

            it("passes a plan that removes masters if the pull request has the label", () => {
                const { passes, log } = run({ plan: plan("shrink"), labels: ["big", label] });
                assert.ok(passes, log);
            });

            it("fails with the error message of a failed preview", () => {
                const folder = mkdtempSync(join(tmpdir(), "failed-plan-"));
                try {
                    const failed = join(folder, "plan.json");
                    const diagnostics = [{ severity: "error", message: "cluster.masters: is missing" }];
                    writeFileSync(failed, JSON.stringify({ steps: [], changeSummary: {}, diagnostics }));
                    const { passes, log } = run({ plan: failed, previewStatus: 255 });
                    assert.match(log, /cluster\.masters: is missing/);
                    assert.ok(!passes);
                } finally {
                    rmSync(folder, { recursive: true });
                }
            });

            it("fails if the preview failed, whatever the plan contains", () => {
                assert.ok(!run({ plan: plan("grow"), previewStatus: 255 }).passes);
            });

            it("uses the right label", () => {
                const text = readFileSync(join(projectFolder, "examples", "ci", name), "utf8");
                assert.ok(text.includes(label));
            });
        });
    }

    it("pin the Pulumi version of package.json and a supported Node.js version", () => {
        const setting = (action: string) => githubSteps.find(({ uses }) => uses?.startsWith(`${action}@`))?.with;
        assert.equal(setting("pulumi/actions")?.["pulumi-version"], versions.engine);
        assert.equal(gitlab.preview.variables.PULUMI_VERSION, versions.engine);
        const node = setting("actions/setup-node")?.["node-version"] as string;
        assert.equal(gitlab.preview.image, `node:${node}`);
        assert.match(node, /^\d+\.\d+\.\d+$/);
        const [major, minor] = node.split(".").map(Number);
        const [leastMajor, leastMinor] = engines.node.replace(">=", "").split(".").map(Number);
        assert.ok(
            major > leastMajor || (major === leastMajor && minor >= leastMinor),
            `${node} is not ${engines.node}`,
        );
    });

    it("run with read-only permissions, and give secrets to the preview only, never to forks", () => {
        assert.deepEqual(github.permissions, { contents: "read" });
        assert.equal(github.jobs.preview.permissions, undefined);
        const withSecrets = githubSteps.filter((step) => JSON.stringify(step).includes("secrets."));
        assert.deepEqual(
            withSecrets.map(({ name }) => name),
            ["Preview"],
        );
        assert.match(github.jobs.preview.if, /head\.repo\.full_name == github\.repository/);
        assert.match(gitlab.preview.rules[0].if, /SOURCE_PROJECT_ID == \$CI_PROJECT_ID/);
        assert.equal(gitlab.preview.rules.length, 1);
    });

    it("pass pull request data to scripts only as environment variables", () => {
        for (const { run } of githubSteps) {
            assert.doesNotMatch(run ?? "", /\$\{\{/);
        }
    });

    it("cancel outdated previews", () => {
        assert.match(github.concurrency.group, /pull_request\.number/);
        assert.equal(github.concurrency["cancel-in-progress"], true);
        assert.equal(gitlab.workflow.auto_cancel.on_new_commit, "interruptible");
        assert.equal(gitlab.preview.interruptible, true);
    });

    it("run the check even after a failed preview", () => {
        assert.match(githubSteps.at(-1)?.if as string, /!cancelled\(\)/);
    });

    it("run again as soon as a label changes on GitHub", () => {
        assert.ok(["labeled", "unlabeled", "synchronize"].every((type) => github.on.pull_request.types.includes(type)));
        assert.match(githubSteps.at(-1)?.env?.MASTERS_MAY_GO as string, new RegExp(`'${label}'`));
    });
});
