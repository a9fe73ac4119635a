import { strict as assert } from "node:assert";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { parse } from "yaml";
import { planCluster } from "../../config/clusterPlan";
import { configTable } from "../../config/schema/configTable";
import { projectFolder } from "../../toolchain/projectState";
import { recordedRun, resultInWords } from "../conformance/record";
import { longTests, recorded, resultTable } from "../longTests";
import { filesOf } from "../scenarios";
import { commandReference } from "../support/commandReference";
import { commandsBelow, type Page, pages, readmeStackFile } from "../support/docs";
import { examplesIn } from "../support/docsExamples";
import { git } from "../support/git";
import { assertFile } from "../support/golden";

/** A page, with a heading as in `'Heading' in docs/x.md`, `docs/x.md#heading` or `docs/x.md, Heading`. */
const mention = /(?:'([A-Z][\w ]+)' in )?(docs\/[\w/-]+\.md)(?:#([\w-]+)|, '?([A-Z](?:[\w -]|\.\d)+))?/g;

describe("documentation", () => {
    const all = pages();
    const page = (path: string) => all.find((one) => one.path === path) as Page;

    it("has a settings table that matches the schema", () => {
        assertTable("configuration.md", "configuration", configTable());
    });

    it("has a reference of the commands that matches their help", () => {
        assertTable("commands.md", "commands", commandReference());
    });

    it("has the recorded results of the tests on clusters", () => {
        assertTable("contributing/long-tests.md", "results", resultTable(recorded()));
    });

    it("has the recorded result of the conformance cases", () => {
        assertTable("contributing/conformance.md", "result", resultInWords(recordedRun()));
    });

    it("describes each test on clusters, in test/scenarios.ts", () => {
        const files = readdirSync(join(projectFolder, "test", "cluster")).filter((name) => name.endsWith(".test.ts"));
        assert.deepEqual(longTests.flatMap(filesOf).sort(), files.map((name) => name.replace(".test.ts", "")).sort());
    });

    /** The page has this table between two marks, `<!-- NAME: … -->` and `<!-- end of NAME -->`. */
    function assertTable(name: string, mark: string, table: string): void {
        const file = join(projectFolder, "docs", name);
        const marked = new RegExp(`(<!-- ${mark}: [^\\n]*-->\\n)[\\s\\S]*(<!-- end of ${mark} -->)`);
        const current = readFileSync(file, "utf8").replace(marked, (_, begin, end) => `${begin}${table}\n${end}`);
        assertFile(file, current);
    }

    it("has a README of at most 160 lines, with a valid stack file of fewer than 15", () => {
        assert.ok(page("README.md").text.split("\n").length <= 160);
        const plan = planCluster(parse(readmeStackFile()).config["kubeadm-ha:cluster"]);
        assert.equal(plan.endpoint, "192.0.2.10:6443");
        assert.ok(readmeStackFile().trimEnd().split("\n").length < 15);
    });

    it("links only to existing files and headings", () => {
        const broken = all.flatMap((from) =>
            linksIn(from).filter(({ file, heading }) => {
                const to = normalize(join(dirname(from.path), file));
                const target = file === "" ? from : page(to);
                return (
                    !existsSync(join(projectFolder, file === "" ? from.path : to)) ||
                    (heading && !anchorsIn(target).includes(heading))
                );
            }),
        );
        assert.deepEqual(broken, []);
    });

    it("has each page and heading that the product names", () => {
        const folders = ["cli", "components", "config", "examples", "hosts", "lab", "package"];
        const mentions = git("grep", "-h", "docs/", "--", ...folders, ":!*.md")
            .split("\n")
            // Such a line names a page of another project.
            .filter((line) => !/Sources?: /.test(line))
            .flatMap((line) => [...line.replaceAll(/https:\S+/g, "").matchAll(mention)]);
        assert.ok(mentions.length > 100, `only ${mentions.length} mentions`);
        const broken = mentions.filter(([, before, path, anchor, after]) => {
            const heading = anchor ?? before ?? after;
            return !page(path) || (heading && !anchorsIn(page(path)).includes(anchorOf(heading)));
        });
        assert.deepEqual(
            broken.map(([words]) => words),
            [],
        );
    });

    it("names only existing npm scripts", () => {
        const { scripts } = JSON.parse(readFileSync(join(projectFolder, "package.json"), "utf8"));
        const named = all.flatMap(({ path, text }) =>
            [...text.matchAll(/npm run (?:-s )?([a-z][a-z:-]*)/g)].map(([, script]) => `${script} (${path})`),
        );
        assert.ok(named.length > 20);
        assert.deepEqual(
            named.filter((one) => !Object.hasOwn(scripts, one.split(" ")[0])),
            [],
        );
    });

    it("shows only settings that the schema accepts", () => {
        // The changelog must also name settings that are gone.
        const manual = all.filter(({ path }) => path !== "CHANGELOG.md");
        const examples = manual.flatMap((one) => examplesIn(one).map((example) => ({ page: one.path, ...example })));
        assert.ok(examples.length > 100, `only ${examples.length} examples`);
        assert.deepEqual(
            examples.filter(({ refusal }) => refusal),
            [],
        );
    });

    it("would notice a wrong setting in each form of an example", () => {
        const wrong = [
            "```yaml\nworkerz: []\n```",
            "```yaml\n# with a comment\nworkerz: []\n```",
            "```yaml\n# Pulumi.prod.yaml\nconfig:\n  kubeadm-ha:cluster: { kubernetesVersion: 1.37.2 }\n```",
            '```ts\nnew KubeadmCluster("prod", {\n    kubernetesVersion: "1.37.2",\n});\n```',
            "Set `lost: maybe` on it.",
            "Set `virtualIp.failover: quick`.",
            "Set `pki: { rotation: trust }`.",
        ];
        for (const text of wrong) {
            assert.equal(examplesIn({ path: "page.md", text }).filter(({ refusal }) => refusal).length, 1, text);
        }
    });

    it("shows the same CI check as the examples", () => {
        const lines = commandsBelow("docs/team.md", "Read the plan");
        const examples = ["github-actions.yml", "gitlab-ci.yml"].map((name) =>
            readFileSync(join(projectFolder, "examples", "ci", name), "utf8"),
        );
        for (const line of lines.trim().split("\n")) {
            const command = line.replace(/( >)? plan\.json$/, "");
            assert.ok(
                examples.every((example) => example.includes(command)),
                command,
            );
        }
        assert.match(page("docs/team.md").text, /`allow-master-removal`/);
    });
});

interface Link {
    page: string;
    /** Path relative to the page. Empty for the page itself. */
    file: string;
    heading?: string;
}

function linksIn({ path, text }: Page): Link[] {
    return [...text.matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]+))?\)/g)].map(([, file, heading]) => ({
        page: path,
        file,
        heading,
    }));
}

/** Anchors that GitHub creates from headings. */
function anchorsIn({ text }: Page): string[] {
    return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading]) => anchorOf(heading));
}

function anchorOf(heading: string): string {
    return heading
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-");
}
