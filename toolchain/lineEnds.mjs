import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Removes the CR that core.autocrlf has added in a clone that is older than .gitattributes. `git pull` rewrites only the
 * files that have changed, which LICENSE does not.
 * @param {string} project the clone's folder
 */
export function restoreLineEnds(project) {
    if (!existsSync(join(project, ".git")) || !readFileSync(join(project, "LICENSE")).includes("\r")) {
        return;
    }
    const git = (args, input) => execFileSync("git", args, { cwd: project, input, encoding: "utf8", stdio: "pipe" });
    const files = git(["ls-files", "--eol", "-z"])
        .split("\0")
        .flatMap((entry) => /^i\/lf +w\/(?:crlf|mixed) [^\t]*\t(.*)/.exec(entry)?.[1] ?? []);
    console.error(`Changing the line ends of ${files.length} files from CRLF to LF, which the scripts need …`);
    for (const file of files) {
        const path = join(project, file);
        writeFileSync(path, readFileSync(path, "latin1").replaceAll("\r\n", "\n"), "latin1");
    }
    // Git takes a file with another size for changed, until it is added again. The user's edits stay out of the index.
    const edited = git(["diff", "--name-only", "-z"]).split("\0");
    git(
        ["update-index", "-z", "--stdin"],
        files.flatMap((file) => (edited.includes(file) ? [] : `${file}\0`)).join(""),
    );
}
