import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureTools } from "../../toolchain/buildTools";
import { commandOnPath } from "../../toolchain/commandOnPath";
import { withTemporaryFolder } from "../../toolchain/temporaryFolder";
import { goldenFolder } from "../support/golden";

/** Runs in the page. Writes what a reader could not read into the page's title, as JSON. */
const measure = `
const numbers = (color) => color.match(/[\\d.]+/g).slice(0, 3).map(Number);
const light = (color) => {
    const [r, g, b] = numbers(color).map((v) => (v / 255 <= 0.03928 ? v / 255 / 12.92 : ((v / 255 + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
};
const contrast = (one, other) => {
    const [low, high] = [light(one), light(other)].sort((a, b) => a - b);
    return (high + 0.05) / (low + 0.05);
};
const page = getComputedStyle(document.body);
const faults = contrast(page.color, page.backgroundColor) < 7 ? ["text of the page"] : [];
for (const text of document.querySelectorAll("svg text")) {
    const box = text.parentElement.querySelector("rect");
    const behind = box ? getComputedStyle(box).fill : page.backgroundColor;
    if (contrast(getComputedStyle(text).fill, behind) < 4.5) faults.push("too little contrast: " + text.textContent);
    if (box && text.getBBox().width > box.getBBox().width) faults.push("wider than its box: " + text.textContent);
}
document.title = JSON.stringify({ isDark: light(page.backgroundColor) < 0.2, faults });`;

/** Not a snap, as Ubuntu's chromium is: that cannot read the temporary folder. */
const browser = () =>
    ["chromium-headless-shell", "google-chrome", "chromium"]
        .map((name) => commandOnPath(name))
        .find((path) => path && !path.startsWith("/snap/"));

describe("page with the status, in a browser @long", function () {
    this.timeout(60_000);

    // Only this test needs a browser, and not every distribution has the package.
    before(function () {
        this.timeout(600_000);
        try {
            ensureTools(browser() ? [] : ["chromium"]);
        } catch (error) {
            console.log(`Skipped, because there is no Chrome on the PATH. ${error.message}`);
            this.skip();
        }
    });

    for (const [scheme, number] of [
        ["light", 1],
        ["dark", 0],
    ] as const) {
        it(`can be read with the ${scheme} theme`, () =>
            withTemporaryFolder(async (folder) => {
                const file = join(folder, "page.html");
                const page = readFileSync(join(goldenFolder, "status/small.html"), "utf8");
                writeFileSync(file, `${page}<script>${measure}</script>`);
                const { stdout, stderr } = spawnSync(
                    browser(),
                    [
                        "--headless",
                        "--disable-background-networking",
                        "--no-sandbox",
                        "--disable-gpu",
                        `--user-data-dir=${folder}`,
                        `--blink-settings=preferredColorScheme=${number}`,
                        "--dump-dom",
                        `file://${file}`,
                    ],
                    { encoding: "utf8" },
                );
                const [, title] = /<title>(.*?)<\/title>/.exec(stdout) ?? [];
                assert.ok(title, stderr);
                assert.deepEqual(JSON.parse(title), { isDark: scheme === "dark", faults: [] });
            }));
    }
});
