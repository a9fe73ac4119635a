import { strict as assert } from "node:assert";
import { pageOf } from "../../../bench/page";

describe("benchmark page", () => {
    const machine = "2 cores, 24 GiB";
    const section = {
        name: "grow",
        title: "Grow",
        date: "2026-01-31T12:00:00.000Z",
        version: "0.4.0",
        words: ["From three to five."],
        tables: [{ titles: ["", "ratio"], rows: [["grow", "1.10 ×"]] }],
        pictures: [{ file: "grow.svg", words: "steps over time" }],
        limits: ["One machine."],
    };

    it("shows the command, text, tables, images and limits of each section, in this order, and no date", () => {
        const [head, ...parts] = pageOf({
            sections: [section, section],
            machine,
            note: "The disk is slow.",
        }).split("\n## ");
        assert.match(head, /^# Performance\n[\s\S]*\(2 cores, 24 GiB\)[\s\S]*\n\nThe disk is slow\.\n$/);
        const expected = [
            "Grow",
            "`npm run bench -- grow`, version 0.4.0",
            "From three to five.",
            "|  | ratio |\n|---|---|\n| grow | 1.10 × |",
            "![steps over time](grow.svg)",
            "One machine.\n",
        ].join("\n\n");
        assert.deepEqual(parts, [expected, expected]);
    });

    it("does not compare a version with itself", () => {
        const tables = [{ titles: ["version", "time", "ratio"], rows: [["this version", "2 s", "1.00 ×"]] }];
        assert.match(pageOf({ sections: [{ ...section, tables }], machine }), /\n\| time \|\n\|---\|\n\| 2 s \|\n/);
    });

    it("marks outdated figures before it shows them", () => {
        const page = pageOf({ sections: [{ ...section, outdated: "Joins have changed." }], machine });
        assert.match(page, /\n\*\*These figures are not current\.\*\* Joins have changed\.\n\nFrom three to five/);
    });
});
