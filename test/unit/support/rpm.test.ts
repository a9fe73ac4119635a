import { strict as assert } from "node:assert";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { newestVersion } from "../../../toolchain/kubernetes/releases";
import { projectFolder } from "../../../toolchain/projectState";
import { containerdRpm, kubernetesRpms } from "../../support/packages/rpmPackages";

describe("simulated rpm repositories", () => {
    let bundle: string;
    before(() => {
        bundle = mkdtempSync(join(tmpdir(), "rpm-"));
        mkdirSync(join(bundle, "cni"));
    });
    after(() => rmSync(bundle, { recursive: true }));

    it("have an upstream source in rpm.md for every field of every package", () => {
        const text = readFileSync(join(projectFolder, "test/support/packages/rpm.md"), "utf8");
        const rows = [...text.matchAll(/^\| (\S+ \S+) \| ([^|]+) \| [^|]{20,} \|$/gm)];
        const all = [...kubernetesRpms(bundle, newestVersion.kubernetes), containerdRpm(bundle, "2.3.3")];
        const fields = all.flatMap(({ name, programs: _, files, ...others }) =>
            Object.entries({ ...others, files: Object.keys(files) })
                .map(([field, value]) => [`${name} ${field}`, [value].flat().join(", ")])
                .filter(([, value]) => value !== ""),
        );
        assert.deepEqual(
            Object.fromEntries(rows.map(([, field, value]) => [field, value])),
            Object.fromEntries(fields),
        );
    });
});
