import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { allScripts } from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";

/** The two sources of packages have the same functions on purpose, and so have the two package managers. */
const managers = ["apt", "dnf"].map((name) => [`lib/packages/${name}.sh`, `lib/packages/${name}-repositories.sh`]);
const bundle = "lib/packages/kubernetes-bundle.sh";
const ofRepositories = ["lib/packages/kubernetes-repositories.sh", ...managers.map(([, repositories]) => repositories)];
const notLoadedTogether = managers.flatMap((other) => [
    [...other, bundle],
    [...other, ...ofRepositories],
]);

describe("libraries of the hosts", () => {
    // Bash silently uses the definition that it has read last.
    it("define no function twice", () => {
        for (const otherSource of notLoadedTogether) {
            const libraries = allScripts().filter((path) => path.startsWith("lib/") && !otherSource.includes(path));
            const definitions = libraries.flatMap((path) => functionsOf(path).map((name) => ({ name, path })));
            const twins = definitions.filter((one) => definitions.some((two) => one !== two && one.name === two.name));
            assert.deepEqual(twins, []);
        }
    });

    it("have each function that the interface of the package managers describes, for both", () => {
        ["manager", "kubernetes-repositories"].forEach((name, part) => {
            const text = readFileSync(join(projectFolder, "hosts/lib/packages", `${name}.sh`), "utf8");
            const described = text.match(/(?<=^# {3})\w+/gm) ?? [];
            assert.ok(described.length > 5, name);
            for (const path of managers.map((files) => files[part])) {
                const script = readFileSync(join(projectFolder, "hosts", path), "utf8");
                const defined = [...functionsOf(path), ...(script.match(/(?<=^readonly )\w+/gm) ?? [])];
                assert.deepEqual(
                    described.filter((word) => !defined.includes(word)),
                    [],
                    path,
                );
            }
        });
    });

    function functionsOf(path: string): string[] {
        return readFileSync(join(projectFolder, "hosts", path), "utf8").match(/(?<=^ *)\w+(?=\(\) [{(])/gm) ?? [];
    }
});
