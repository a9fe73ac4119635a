import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import type { Page } from "../support/docs";
import { git } from "../support/git";
import { zshTraps } from "../support/zsh";

const program =
    "(?:pulumi|np[mx]|node|go|git|kubectl|kubeadm|crictl|ssh(?:-\\w+)?|sudo|journalctl|systemctl|apt-get|dnf|curl|openssl|cat|rm|export|/usr/\\S+) ";

describe("commands that users paste into zsh", () => {
    it("work in the blocks of all pages", () => {
        assertPastable(tracked("*.md"), inBlocks, 120);
    });

    it("work in the text of all pages", () => {
        assertPastable(tracked("*.md"), inText, 300);
    });

    it("work in messages", () => {
        const sources = tracked("cli", "components", "config", "hosts", "lab", "package", ":(glob)toolchain/**/*.ts");
        assertPastable(
            sources.filter(({ path }) => !/\.(md|json)$/.test(path)),
            inMessages,
            200,
        );
    });

    it("would be refused for each difference from bash", () => {
        const wrong = [
            "# first",
            "npm init --yes  # in an empty folder",
            "pulumi config set --path masters[0].host a",
            "pulumi up --replace **-hold",
            "curl https://example.com/?a",
            "npm run toolchain -- go   (it continues)",
            "curl --proto =https example.com",
            "kubectl drain <node>",
            "kubectl drain $nodes",
            "read -r -p Name name",
            'pulumi config set password "a!b"',
            'ssh "$host:tmp"',
        ];
        for (const line of wrong) {
            assert.equal(zshTraps(line).length, 1, line);
        }
        assert.deepEqual(zshTraps(`(umask 077; pulumi up --replace '**-a[0]!b' "#?" a#b=c \\* <in >"$out")`), []);
    });
});

function tracked(...patterns: string[]): Page[] {
    return git("ls-files", "--", ...patterns, ":!test")
        .split("\n")
        .filter((path) => path !== "")
        .map((path) => ({ path, text: readFileSync(join(projectFolder, path), "utf8") }));
}

/** @param least fewer commands than this mean that `find` has stopped finding them */
function assertPastable(files: Page[], find: (text: string) => string[], least: number): void {
    const commands = files.flatMap(({ path, text }) => find(text).map((command) => ({ path, command })));
    assert.ok(commands.length >= least, `only ${commands.length} commands`);
    assert.deepEqual(
        commands.flatMap(({ path, command }) => zshTraps(command).map((trap) => `${path}: ${command}: ${trap}`)),
        [],
    );
}

/** The lines of blocks that name a shell, or that name no language and begin with a program. */
function inBlocks(text: string): string[] {
    return [...text.matchAll(/^ *```(\w*)\n([\s\S]*?)^ *```/gm)]
        .filter(([, language, code]) =>
            language === "" ? new RegExp(`^ *${program}`).test(code) : /^(\w*sh|shell|console)$/.test(language),
        )
        .flatMap(([, , code]) => code.trim().split("\n"));
}

/** A synopsis, which has `[options]`, is not for pasting. */
function inText(text: string): string[] {
    return matches(text, `\`(${program}[^\`\n]*)\``).filter((command) => !command.includes("[options]"));
}

/** Commands in quotes within a sentence, commands after a colon, and comments above a command. */
function inMessages(source: string): string[] {
    const code = source.replaceAll(/^\s*(\/\/|\/?\*).*/gm, "");
    const text = code.replaceAll(/^\s*#.*/gm, "").replaceAll(/\$\{[^{}]*\}|\$\([^()]*\)|\$(\w+|\*)/g, "VALUE");
    return [
        ...matches(text, `(?:(?<!trap)(?<=[a-z,]) |\\()'(${program}[^'\n]*)'`),
        ...matches(text, `[a-z] \\\\"(${program}[^"\n]*)\\\\"`),
        ...matches(text, `["\`][^"\`\n]*(?<!Usage)(?<=[a-zA-Z]): (${program}[^"\`\n]*)`),
        ...matches(code, `^ *(#.*)\n *(?:\\$\\{\\w+\\(")?np[mx] `),
    ];
}

function matches(text: string, pattern: string): string[] {
    return [...text.matchAll(new RegExp(pattern, "gm"))].map(([, found]) => found);
}
