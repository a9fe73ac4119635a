import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { AnyMaster } from "../../../components/ssh/anyMaster";

describe("a script on a master whose login shell prints a greeting", () => {
    function masterThatSays(greeting: string) {
        const master = new AnyMaster([], undefined);
        master.run = async ({ command, stdin }) => {
            // This machine has no admin.conf.
            const script = `printf %s "$0"; ${command.replace("/etc/kubernetes/admin.conf", "/dev/null")}`;
            return execFileSync("sh", ["-c", script, greeting], { input: `${stdin}`, encoding: "utf8" }).trimEnd();
        };
        return master;
    }

    for (const greeting of ["", "Welcome!\n", "{\nno line end"]) {
        it(`returns only its own output after ${JSON.stringify(greeting)}`, async () => {
            const master = masterThatSays(greeting);
            assert.equal(await master.shell("cat", '{\n    "items": []\n}\n'), '{\n    "items": []\n}');
            assert.equal(await master.shell("true", ""), "");
        });
    }
});
