import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";
import { git } from "../../support/git";

describe("a clone with core.autocrlf=true", () => {
    const scripts = [".ci/run", "hosts/step", "lab/host/init.sh", "package/pulumi-resource-kubeadm-ha"];
    const binary = "test/fixtures/0.1.0.json.br";
    let root: string;
    beforeEach(() => {
        root = mkdtempSync(join(tmpdir(), "line-ends-"));
        run(".", "git", "init", "--quiet", "origin");
    });
    afterEach(() => rmSync(root, { recursive: true }));

    function run(folder: string, program: string, ...args: string[]): string {
        const env = { PATH: `${root}:${process.env.PATH}` };
        return execFileSync(program, args, { cwd: join(root, folder), env, encoding: "utf8", stdio: "pipe" });
    }

    function commit(...paths: string[]): void {
        for (const path of git("ls-files", "-co", "--exclude-standard", "--", ...paths).split("\n")) {
            cpSync(join(projectFolder, path), join(root, "origin", path));
        }
        run("origin", "git", "add", "--all");
        run("origin", "git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--message=Test");
    }

    const clone = () => run(".", "git", "clone", "--config", "core.autocrlf=true", "origin", "clone");
    const differing = (paths: string[]) =>
        paths.filter(
            (path) => !readFileSync(join(root, "clone", path)).equals(readFileSync(join(projectFolder, path))),
        );

    it("has the same files as any other clone", () => {
        commit(".gitattributes", binary, ...scripts);
        clone();
        assert.deepEqual(differing([binary, ...scripts]), []);
    });

    it("gets LF from the first npm script if it is older than .gitattributes, and keeps its edits", () => {
        commit("LICENSE", "Pulumi.dev.yaml", "package-lock.json", binary, ...scripts);
        clone();
        commit(".gitattributes", "toolchain/*.mjs", "toolchain/run.sh");
        run("clone", "git", "pull");
        assert.deepEqual(differing(scripts), scripts);
        appendFileSync(join(root, "clone/Pulumi.dev.yaml"), "# edited\r\n");
        mkdirSync(join(root, "clone/node_modules"));
        for (const program of ["npm", "tsx"]) {
            writeFileSync(join(root, program), "#!/bin/sh\n", { mode: 0o755 });
        }

        run("clone", "sh", "toolchain/run.sh");
        assert.deepEqual(differing([binary, ...scripts]), []);
        assert.equal(run("clone", "git", "status", "--porcelain", "--untracked-files=no"), " M Pulumi.dev.yaml\n");
        assert.match(readFileSync(join(root, "clone/Pulumi.dev.yaml"), "utf8"), /\n# edited\n$/);
    });
});
