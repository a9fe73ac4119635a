import { strict as assert } from "node:assert";
import { truncateSync } from "node:fs";
import { dirname } from "node:path";
import { maxBytes } from "../../../config/files/limits";
import { readText } from "../../../config/files/readText";
import { savedAs, userFiles } from "../../support/userFiles";

describe("a user's text file", () => {
    const write = userFiles();

    for (const [encoding, save] of Object.entries(savedAs)) {
        it(`is read in ${encoding}`, () => {
            const { text, garbled } = readText(write(save("name: Zoë 🙂\r\n")));
            assert.deepEqual({ text, garbled }, { text: "name: Zoë 🙂\r\n", garbled: undefined });
        });
    }

    it("has its first line that is not UTF-8 named", () => {
        const { garbled } = readText(write(Buffer.from("a: b\nname: Zoë\nc: é", "latin1"), "old.yaml"));
        assert.match(garbled ?? "", /old\.yaml", line 2: is not UTF-8, .* Windows-1252; save it as UTF-8$/);
    });

    it("is refused in UTF-32, and in UTF-16 that is cut off", () => {
        assert.throws(() => readText(write(Buffer.from("fffe000061000000", "hex"))), /is encoded in UTF-32/);
        assert.throws(() => readText(write(Buffer.from("fffe610062", "hex"))), /begins as UTF-16LE, but/);
    });

    it("is read up to the limit, and refused beyond it", () => {
        const file = write("a: b\n");
        truncateSync(file, maxBytes);
        assert.equal(readText(file).text.length, maxBytes);
        truncateSync(file, 200e6);
        assert.throws(() => readText(file), /\.yaml" is larger than the limit of 16 MiB/);
    });

    it("is named with the cause if it cannot be read", () => {
        assert.throws(() => readText("no/such.yaml"), /"no\/such\.yaml" does not exist \(paths are relative/);
        assert.throws(() => readText(dirname(write(""))), /is a folder, but must be a file/);
    });
});
