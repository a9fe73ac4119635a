import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { allScripts } from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";

describe("host scripts", () => {
    // Bash does not end a function if `local` fails there, so the function would continue with the other value.
    it("declare no local variable that a script that they run with has made readonly", () => {
        const readonly = /^readonly (.*)$/gm;
        const local = /^\s+local (.*)$/gm;
        const ofCheck = ["check", "network", "registries", "sources"].map((name) => `check/${name}.sh`);
        const clashes = [...allScripts(), ...ofCheck, "status/status.sh", "status/support.sh"]
            .filter((name) => !name.startsWith("lib/"))
            .flatMap((name) => {
                const together = [...withLibraries(name)].map((path) => ({ path, text: textOf(path) }));
                const fixed = new Set(together.flatMap(({ text }) => declaredBy(readonly, text)));
                return together.flatMap(({ path, text }) =>
                    declaredBy(local, text)
                        .filter((variable) => fixed.has(variable))
                        .map((variable) => `${name}: ${variable} in ${path}`),
                );
            });
        assert.deepEqual(clashes, []);
    });

    /** A script, and the libraries that it reads. */
    function withLibraries(path: string, found = new Set<string>()): Set<string> {
        if (!found.has(path)) {
            found.add(path);
            for (const [, library] of textOf(path).matchAll(/\. "\$STEP_LIB\/([a-z/-]+\.sh)"/g)) {
                withLibraries(`lib/${library}`, found);
            }
        }
        return found;
    }

    function declaredBy(declaration: RegExp, text: string): string[] {
        return [...text.matchAll(declaration)].flatMap(([, rest]) =>
            rest
                .replaceAll(/'[^']*'|"[^"]*"|\$?\([^)]*\)/g, "")
                .split(/[;#]/)[0]
                .split(/\s+/)
                .map((word) => word.split("=")[0])
                .filter((word) => /^\w+$/.test(word)),
        );
    }

    function textOf(path: string): string {
        return readFileSync(join(projectFolder, "hosts", path), "utf8");
    }
});
