import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { refuseTogether } from "../../../toolchain/parseRequest";
import { projectFolder } from "../../../toolchain/projectState";

describe("flags that exclude each other", () => {
    for (const [command, args, named] of [
        ["recover", "--snapshot one --all-lost", "--all-lost and --snapshot"],
        ["recover", "--from m1 --all-lost", "--all-lost and --from"],
        ["snapshot", "--list --test --key", "--list, --test, and --key"],
        ["status", "--json --html --svg", "--json, --html, and --svg"],
    ]) {
        it(`are refused by ${command} ${args}`, () => {
            const { status, stderr } = spawnSync(
                process.execPath,
                ["--require=tsx/cjs", `${command}/main.ts`, ...args.split(" "), "--cwd=no-such-folder"],
                { cwd: projectFolder, encoding: "utf8" },
            );
            assert.ok(stderr.includes(`${named} exclude each other`), stderr);
            assert.equal(status, command === "status" ? 2 : 1);
        });
    }

    it("count if their value is empty, but not if they are absent", () => {
        assert.throws(() => refuseTogether("", { one: "", other: true }), /--one and --other/);
        refuseTogether("", { one: undefined, other: true });
    });
});
