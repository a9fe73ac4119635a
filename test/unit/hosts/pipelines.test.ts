import { strict as assert } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";

describe("pipelines in host scripts", () => {
    // If a reader ends early, its writer can fail. With `pipefail`, a match then counts as none, or the step stops.
    it("read all their input: `grep >/dev/null` instead of `grep -q`, and `sed -n 1p` instead of `head`", () => {
        const endsEarly = /(?<!\|)\| *(head\b|grep( +-\S+)* +(-[a-zA-Z]*[qm]|--quiet|--max-count))/;
        const found = readdirSync(join(projectFolder, "hosts"), { recursive: true, withFileTypes: true })
            .filter((entry) => entry.isFile() && !entry.name.endsWith(".md"))
            .map((entry) => join(entry.parentPath, entry.name))
            .flatMap((file) =>
                readFileSync(file, "utf8")
                    .split("\n")
                    .flatMap((line, at) =>
                        endsEarly.test(line) ? [`${relative(projectFolder, file)}:${at + 1}`] : [],
                    ),
            );
        assert.deepEqual(found, []);
    });
});
