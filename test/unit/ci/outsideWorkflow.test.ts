import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { minorOf } from "../../../config/schema/kubernetesVersions";
import { newestVersion as defaultRelease } from "../../../toolchain/kubernetes/releases";
import { pieces } from "../../../toolchain/pieces";
import { projectFolder } from "../../../toolchain/projectState";
import { newestRelease } from "../../support/lab/otherReleases";

const text = readFileSync(join(projectFolder, ".github", "workflows", "outside.yml"), "utf8");
const { jobs } = parse(text);

describe("workflow with internet access (.github/workflows/outside.yml)", () => {
    it("upgrades the lab's cluster to the newest release, by at most one minor version", () => {
        const from = defaultRelease.kubernetes;
        const to: string = jobs.cluster.env.UPGRADE_TO;
        assert.equal(to, newestRelease.kubernetes);
        assert.notEqual(to, from, "The lab has the newest release. Let the job create its cluster with an older one.");
        assert.ok(minorOf(to) - minorOf(from) <= 1, `${from} cannot be upgraded to ${to}`);
    });

    it("downloads every artifact that has an official source", () => {
        const official = pieces.filter(({ sources }) => sources.some(({ title }) => title === "official download"));
        const names = official.map(({ name, version }, index) =>
            official.findIndex((piece) => piece.name === name) === index ? name : `${name}@${version}`,
        );
        const [command] = jobs.downloads.steps.map(({ run }: { run?: string }) => run).filter(Boolean);
        const [, asked] = command.trim().split("npm run toolchain -- ");
        assert.deepEqual(asked.split(" ").sort(), names.sort());
    });

    it("installs packages on the distributions in CONTRIBUTING.md", () => {
        const guide = readFileSync(join(projectFolder, "CONTRIBUTING.md"), "utf8").replaceAll(/\s+/g, " ");
        const [, named] = /`outside\.yml` tests .+? each week, on (.+?)\. It also/.exec(guide) ?? [];
        const images = named?.match(/(Debian|Ubuntu|Rocky) [\d., and]+\d/g) ?? [];
        const expected = images.flatMap((words) => {
            const [distribution, ...versions] = words.split(/, | and | /).filter(Boolean);
            const image = distribution === "Rocky" ? "rockylinux/rockylinux" : distribution.toLowerCase();
            return versions.map((version) => `${image}:${version}`);
        });
        assert.deepEqual(jobs.packages.strategy.matrix.image, expected);
    });
});
