import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const example = `
describe("started", () => {
    before(() => { if (process.env.SLOW_SETUP) process.env.TESTS_DEADLINE = "1"; });
    after(() => console.log("hook: outer cleanup"));
    describe("running", () => {
        after(() => console.log("hook: inner cleanup"));
        it("fails", () => { throw new Error("wrong"); });
        it("takes long", () => { process.env.TESTS_DEADLINE &&= "1"; });
        it("follows", () => {});
    });
    describe("later", () => {
        before(() => console.log("hook: setup"));
        it("follows", () => {});
    });
});`;

describe("the deadline of CI", () => {
    let folder = "";
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "deadline-"));
        writeFileSync(join(folder, "example.ts"), example);
    });
    after(() => rmSync(folder, { recursive: true }));

    function run(variables, program, ...args) {
        const env = { ...process.env, ...variables };
        return spawnSync(`node_modules/.bin/${program}`, args, { env, encoding: "utf8" });
    }

    for (const mode of ["--no-parallel", "--parallel"]) {
        const outcome = (deadline, more = {}) =>
            run({ TESTS_DEADLINE: deadline, ...more }, "mocha", mode, "--jobs=2", join(folder, "example.ts"))
                .stdout.match(/(?<=hook: ).*|\d+ (passing|pending|failing)/g)
                .join(", ");

        it(`skips the remaining tests, keeps failures and cleans up (${mode})`, () => {
            assert.equal(outcome("Infinity"), "inner cleanup, outer cleanup, 1 passing, 2 pending, 1 failing");
        });

        it(`starts no test if it passes during a setup (${mode})`, () => {
            assert.equal(
                outcome("Infinity", { SLOW_SETUP: "1" }),
                "inner cleanup, outer cleanup, 0 passing, 4 pending",
            );
        });

        it(`sets nothing up once it has passed (${mode})`, () => {
            assert.equal(outcome("1"), "0 passing, 4 pending");
        });

        it(`does not exist outside CI (${mode})`, () => {
            assert.equal(outcome(""), "inner cleanup, setup, outer cleanup, 3 passing, 1 failing");
        });
    }

    it("names a stage that it skips, and fails if it skips all", () => {
        const { status, stdout } = run({ TESTS_DEADLINE: "1" }, "tsx", "test/main.ts", "lint");
        assert.equal(status, 1);
        assert.match(stdout, /== lint: 0 passed, 0 failed, 1 skipped .* out of time/);
    });

    it("names all such stages in the line before the last one of .ci/run", () => {
        writeFileSync(
            join(folder, "npm"),
            "#!/bin/sh\nTESTS_DEADLINE=1 node_modules/.bin/tsx test/main.ts lint types\n",
            { mode: 0o755 },
        );
        const { stdout } = spawnSync(".ci/run", {
            env: { ...process.env, PATH: `${folder}:${process.env.PATH}` },
            encoding: "utf8",
        });
        assert.match(stdout, /lack of time\. Run: .* -- lint types lint types\n0 passed, 0 failed, 4 skipped\n$/);
    });
});
