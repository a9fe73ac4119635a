import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import { git } from "./git";

/** A page of the documentation. */
export interface Page {
    /** Path relative to the project. */
    path: string;
    text: string;
}

/** README.md, the other pages in the same folder, docs/, and the npm package's page. */
const pagePath = /^(docs\/.*|package\/npm|[^/]+)\.md$/;

export function pages(): Page[] {
    const list = ["ls-files", "--cached", "--others", "--exclude-standard", "--", "*.md"];
    const paths = git(...list).split("\n");
    return paths
        .filter((path) => pagePath.test(path))
        .map((path) => ({ path, text: readFileSync(join(projectFolder, path), "utf8") }));
}

/** The pages as they were in a commit. */
export function pagesOf(commit: string): Page[] {
    return git("ls-tree", "-r", "--name-only", commit)
        .split("\n")
        .filter((path) => pagePath.test(path))
        .map((path) => ({ path, text: git("show", `${commit}:${path}`) }));
}

/** Code blocks of a page in one language. */
export function codeIn({ text }: Page, language: string): string[] {
    return [...text.matchAll(new RegExp(`\`\`\`${language}\n([\\s\\S]*?)\`\`\``, "g"))].map(([, code]) => code);
}

/** Stack file in the README. */
export function readmeStackFile(): string {
    const readme = pages().find(({ path }) => path === "README.md") as Page;
    return codeIn(readme, "yaml")[0];
}

/** The code blocks in one language below a heading of a page. */
export function codeBelow(path: string, heading: string, language: string): string[] {
    const [, text] = readFileSync(join(projectFolder, path), "utf8").split(`# ${heading}\n`);
    return codeIn({ path, text }, language);
}

/** The first block of commands below a heading of a page. */
export function commandsBelow(path: string, heading: string): string {
    return codeBelow(path, heading, "sh")[0];
}
