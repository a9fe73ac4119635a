import { strict as assert } from "node:assert";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { projectFolder } from "../../toolchain/projectState";

export const goldenFolder = join(projectFolder, "test", "golden");

/** Checks that the text matches the golden file. */
export function assertGolden(name: string, actual: string): void {
    assertFile(join(goldenFolder, name), actual);
}

/**
 * Checks that the text matches a committed file. UPDATE_GOLDEN=1 writes the file instead. Review the difference before you
 * commit it.
 */
export function assertFile(file: string, actual: string): void {
    if (process.env.UPDATE_GOLDEN) {
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, actual);
        return;
    }
    assert.equal(
        actual,
        readFileSync(file, "utf8"),
        `${relative(projectFolder, file)} differs; to accept the new text, run this test with UPDATE_GOLDEN=1`,
    );
}
