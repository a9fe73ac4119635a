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
            assert.equal(readText(write(save("name: Zoë 🙂\r\n"))).text, "name: Zoë 🙂\r\n");
        });
    }

    const unreadable: [string, Buffer, number][] = [
        ["Windows-1252", Buffer.from("a: b\n# Zoë\nc: é", "latin1"), 2],
        ["UTF-16 without a BOM", Buffer.from("a: b", "utf16le"), 1],
        ["UTF-16 that is cut off", Buffer.from("fffe61000a0062", "hex"), 2],
        ["UTF-32", Buffer.from("fffe000061000000", "hex"), 1],
    ];
    for (const [encoding, bytes, line] of unreadable) {
        it(`is refused in ${encoding}, with its name and the line`, () => {
            const message = new RegExp(`old\\.yaml", line ${line}: is not UTF-8, .*; save it as UTF-8$`);
            assert.throws(() => readText(write(bytes, "old.yaml")), message);
        });
    }

    it("may have the replacement character, as descriptions in manifests do", () => {
        assert.equal(readText(write("a: \uFFFD")).text, "a: \uFFFD");
    });

    it("is read up to the limit, and refused beyond it", () => {
        const file = write(Buffer.alloc(maxBytes, "#"));
        assert.equal(readText(file).text.length, maxBytes);
        truncateSync(file, 200e6);
        assert.throws(() => readText(file), /\.yaml" is larger than the limit of 16 MiB/);
    });

    it("is named with the cause if it cannot be read", () => {
        assert.throws(() => readText("no/such.yaml"), /"no\/such\.yaml" does not exist \(paths are relative/);
        assert.throws(() => readText(dirname(write(""))), /is a folder, but must be a file/);
    });
});
