import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const example = `
describe("started", () => {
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

    function run(deadline, program, ...args) {
        const env = { ...process.env, TESTS_DEADLINE: deadline };
        return spawnSync(`node_modules/.bin/${program}`, args, { env, encoding: "utf8" }).stdout;
    }

    for (const mode of ["--no-parallel", "--parallel"]) {
        const outcome = (deadline) =>
            run(deadline, "mocha", mode, "--jobs=2", join(folder, "example.ts"))
                .match(/(?<=hook: ).*|\d+ (passing|pending|failing)/g)
                .join(", ");

        it(`skips the remaining tests, keeps failures and cleans up (${mode})`, () => {
            assert.equal(outcome("Infinity"), "inner cleanup, outer cleanup, 1 passing, 2 pending, 1 failing");
        });

        it(`sets nothing up once it has passed (${mode})`, () => {
            assert.equal(outcome("1"), "0 passing, 4 pending");
        });

        it(`does not exist outside CI (${mode})`, () => {
            assert.equal(outcome(""), "inner cleanup, setup, outer cleanup, 3 passing, 1 failing");
        });
    }

    it("names a stage that it skips", () => {
        assert.match(run("1", "tsx", "test/main.ts", "lint"), /== lint: 0 passed, 0 failed, 1 skipped .* out of time/);
    });
});
