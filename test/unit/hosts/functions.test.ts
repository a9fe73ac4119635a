import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { allScripts } from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";

/** The two sources of packages have the same functions on purpose. */
const packageSources = [
    ["lib/packages/apt.sh", "lib/packages/kubernetes-apt.sh"],
    ["lib/packages/kubernetes-bundle.sh"],
];

describe("libraries of the hosts", () => {
    // Bash silently uses the definition that it has read last.
    it("define no function twice", () => {
        for (const otherSource of packageSources) {
            const libraries = allScripts().filter((path) => path.startsWith("lib/") && !otherSource.includes(path));
            const definitions = libraries.flatMap((path) => functionsOf(path).map((name) => ({ name, path })));
            const twins = definitions.filter((one) => definitions.some((two) => one !== two && one.name === two.name));
            assert.deepEqual(twins, []);
        }
    });

    function functionsOf(path: string): string[] {
        return readFileSync(join(projectFolder, "hosts", path), "utf8").match(/(?<=^ *)\w+(?=\(\) [{(])/gm) ?? [];
    }
});
