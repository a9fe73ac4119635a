import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Command } from "commander";
import { clusterConfig } from "../../config/schema/cluster";
import { configTable } from "../../config/schema/configTable";
import { jsonSchemaOf, schemaAt } from "../../config/schema/jsonSchema";
import { scripts } from "../../package.json";
import { pieces } from "../../toolchain/pieces";
import { projectFolder } from "../../toolchain/projectState";
import { program } from "../support/commandReference";
import { type Page, pagesOf } from "../support/docs";
import { examplesIn } from "../support/docsExamples";
import { git, hasCommit } from "../support/git";

const release = { version: "0.6.0", commit: "0d10a73e" };

/** Something that a page tells users to write. */
interface Use {
    /** How the changelog must name it, if it no longer works. */
    name: string;
    works: boolean;
}

describe(`what the docs of ${release.version} show`, () => {
    let pages: Page[];

    before(function () {
        if (!hasCommit(release.commit)) {
            this.skip();
        }
        pages = pagesOf(release.commit).filter(({ path }) => !/^(CHANGELOG|CONTRIBUTING)\.md$/.test(path));
    });

    const textOf = (path: string): string => (pages.find((page) => page.path === path) as Page).text;
    const matches = (pattern: RegExp): RegExpExecArray[] =>
        pages.flatMap(({ text }) => [...text.replaceAll("\\\n", "").matchAll(pattern)]);

    it("is accepted as settings", () => {
        const examples = pages.flatMap(examplesIn).map(({ code, refusal }) => ({ name: code, works: !refusal }));
        assertKept(examples, 100);
    });

    it("is a setting", () => {
        const schema = jsonSchemaOf(clusterConfig);
        const exists = (name: string): boolean => {
            const [place, choice] = name.split("` = `");
            const path = place.split(/\.|(?=\[\])/).map((part) => (part === "[]" ? 0 : part));
            const setting = schemaAt(schema, path);
            return choice ? configTable().includes(name) : setting !== undefined && !setting.not;
        };
        const names = firstColumn(textOf("docs/configuration.md"));
        assertKept(
            names.map((name) => ({ name, works: exists(name) })),
            200,
        );
    });

    describe("as a command", () => {
        let commands: readonly Command[];
        before(() => {
            commands = program().commands;
        });

        function usesOf(name: string, rest: string): Use[] {
            const command = commands.find((one) => one.name() === name);
            const flags = command?.options.flatMap(({ short, long }) => [short, long]) ?? [];
            return [
                { name, works: command !== undefined },
                ...(rest.match(/(?<![\w-])--?[a-z][\w-]*/g) ?? []).map((flag) => ({
                    name: `${name} ${flag}`,
                    works: flags.includes(flag),
                })),
            ];
        }

        it("exists with the flags of the reference", () => {
            const [, shared, ...sections] = textOf("docs/commands.md").split(/^## /m);
            const ofAll = [...shared.matchAll(/^\| `(.+?)` \|.*\| (`.*`) \|$/gm)].flatMap(([, flags, names]) =>
                quotedIn(names).flatMap((name) => usesOf(name, flags)),
            );
            const own = sections.flatMap((text) => usesOf(text.split("\n")[0], firstColumn(text).join(" ")));
            assertKept([...ofAll, ...own], 100);
        });

        it("exists with the flags of the examples", () => {
            const lines = matches(/npx kubeadm-ha ([a-z-]+)([^`|;\n]*)/g);
            assertKept(
                lines.flatMap(([, name, rest]) => usesOf(name, rest)),
                50,
            );
        });

        it("exists as a piece of the toolchain", () => {
            const names = firstColumn(textOf("docs/toolchain.md")).filter((name) => /^[a-z-]+$/.test(name));
            assertKept(
                names.map((name) => ({ name, works: pieces.some((piece) => piece.name === name) })),
                8,
            );
        });

        it("exists as a script of a clone", () => {
            const names = matches(/npm run (?:-s )?([a-z][a-z:-]*)/g).map(([, name]) => name);
            assertKept(
                names.map((name) => ({ name, works: Object.hasOwn(scripts, name) })),
                20,
            );
        });
    });

    describe("as an import", () => {
        it("is exported by the components", () => {
            const namesIn = (source: string): string[] =>
                [...source.matchAll(/^export (?:type )?\{([^}]+)\}/gm)].flatMap(([, list]) =>
                    list.replaceAll("type ", "").trim().split(/,\s*/),
                );
            const present = namesIn(readFileSync(join(projectFolder, "components/index.ts"), "utf8"));
            const names = namesIn(git("show", `${release.commit}:components/index.ts`));
            assertKept(
                names.map((name) => ({ name, works: present.includes(name) })),
                10,
            );
        });

        it("is at its path in the package, or in a clone", () => {
            const { resolve } = createRequire(join(projectFolder, "index.ts"));
            const [table] = textOf("docs/interface.md").split("These import paths from version 0.1.0");
            const rows = [...table.matchAll(/^\| (?:`(.+?)` )?\| `(.+?)` \| (.*) \|$/gm)];
            const uses = rows.flatMap(([, inPackage, inClone, exported]): Use[] => {
                const path = join(projectFolder, inClone);
                const [name] = quotedIn(exported);
                return inPackage
                    ? [{ name: inPackage, works: succeeds(() => resolve(inPackage)) && existsSync(path) }]
                    : [{ name, works: succeeds(() => assert.ok(require(path)[name])) }];
            });
            assertKept(uses, 6);
        });

        it("is a file of the package", () => {
            const paths = matches(/node_modules\/kubeadm-ha\/([\w./-]+)/g).map(([, path]) => path);
            assertKept(
                paths.map((name) => ({ name, works: existsSync(join(projectFolder, name)) })),
                4,
            );
        });
    });
});

/** @param least fewer uses would mean that the docs are misread */
function assertKept(uses: Use[], least: number): void {
    assert.ok(uses.length >= least, `only ${uses.length} found`);
    const [later] = readFileSync(join(projectFolder, "CHANGELOG.md"), "utf8").split(`\n## ${release.version}`);
    const steps = later.match(/(?<=^### What you must do\n)(?:(?!#).*\n)*/gm)?.join("") ?? "";
    const lost = uses.filter(({ name, works }) => !works && !steps.includes(`\`${name.replaceAll("`", "")}\``));
    assert.deepEqual(lost, [], 'Keep these, or name them in CHANGELOG.md under "What you must do"');
}

function firstColumn(table: string): string[] {
    return [...table.matchAll(/^\| `(.+?)` \|/gm)].map(([, name]) => name);
}

function quotedIn(text: string): string[] {
    return [...text.matchAll(/`(.+?)`/g)].map(([, name]) => name);
}

function succeeds(action: () => unknown): boolean {
    try {
        action();
        return true;
    } catch {
        return false;
    }
}
