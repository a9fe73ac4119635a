import { strict as assert } from "node:assert";
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import manifest from "../../../package.json";
import { projectFolder } from "../../../toolchain/projectState";

interface Job {
    needs?: string[];
    permissions?: Record<string, string>;
    steps?: { name?: string; uses?: string; run?: string }[];
}

interface Workflow {
    permissions: Record<string, string>;
    jobs: Record<string, Job>;
}

const folder = join(projectFolder, ".github", "workflows");
const textOf = (file: string): string => readFileSync(join(folder, file), "utf8");
const workflowIn = (file: string): Workflow => parse(textOf(file));

describe("workflows of this repository (.github/workflows)", () => {
    const files = readdirSync(folder);

    it("name only existing npm scripts", () => {
        const named = files.flatMap((file) => [...textOf(file).matchAll(/npm run (\S+)/g)].map(([, script]) => script));
        assert.ok(named.length > 0);
        assert.deepEqual(
            named.filter((script) => !Object.hasOwn(manifest.scripts, script)),
            [],
        );
    });

    it("let only the job that publishes a release write", () => {
        const withOwnPermissions = files.flatMap((file) => {
            const { permissions, jobs } = workflowIn(file);
            assert.deepEqual(permissions, { contents: "read" }, file);
            return Object.keys(jobs)
                .filter((name) => jobs[name].permissions)
                .map((name) => `${file}: ${name}`);
        });
        assert.deepEqual(withOwnPermissions, ["release.yml: publish"]);
    });

    describe("release", () => {
        const { pack, publish } = workflowIn("release.yml").jobs;

        it("publishes only after the tests, in a job without the project's code", () => {
            assert.deepEqual(publish.needs, ["test", "pack"]);
            for (const { uses = "", run = "" } of publish.steps) {
                assert.doesNotMatch(`${uses} ${run}`, /checkout|\b(npm|npx|node)\b/);
            }
        });

        it("accepts the tag of the package's version", () => assert.equal(checkTag(`v${manifest.version}`).status, 0));

        it("refuses another tag, and names both versions", () => {
            const { status, stdout } = checkTag("v0.0.1");
            assert.equal(status, 1);
            assert.ok(stdout.includes(`v0.0.1, but package.json has the version ${manifest.version}.`), stdout);
        });

        function checkTag(tag: string): SpawnSyncReturns<string> {
            const { run } = pack.steps.find(({ name }) => name === "Compare the tag with the version");
            const env = { ...process.env, GITHUB_REF_NAME: tag };
            return spawnSync("bash", ["-e", "-c", run], { cwd: projectFolder, env, encoding: "utf8" });
        }
    });
});
