import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import { smallCluster } from "../support/configs/examples";
import { TestStack } from "../support/engine/stack";

interface Program {
    /** test/earlier has a `git archive` of this commit's programs. */
    commit: string;
    folder: string;
    /** Names of its clusters, each with a master m1. */
    clusters: string[];
    /** What the user adds to the program's own files. */
    setUp?: ((stack: TestStack) => void)[];
}

const programs: Program[] = [
    ...["d2142f8", "b669bc3", "05c9130"].flatMap((commit) => [
        { commit, folder: ".", clusters: ["dev"] },
        { commit, folder: "examples/two-clusters", clusters: ["north", "south"] },
    ]),
    { commit: "05c9130", folder: "examples/helm-chart", clusters: ["prod"], setUp: [configure] },
    { commit: "05c9130", folder: "examples/machines", clusters: ["prod"], setUp: [configure] },
    { commit: "05c9130", folder: "examples/npm", clusters: ["dev"], setUp: [configure, install] },
    { commit: "05c9130", folder: "examples/typescript", clusters: ["prod"], setUp: [install] },
];

describe("programs of earlier versions", function () {
    this.timeout(300_000);

    let stack: TestStack;
    afterEach(() => stack?.remove());

    for (const { commit, folder, clusters, setUp = [] } of programs) {
        it(`preview without an edit: ${folder === "." ? "index.ts" : folder} of ${commit}`, () => {
            stack = new TestStack("dev", folder);
            restore(stack, commit, folder);
            for (const step of setUp) {
                step(stack);
            }
            const names = stack.plan().map(({ name }) => name);
            for (const name of clusters.flatMap((cluster) => [`${cluster}-first-master-found`, `${cluster}-m1-join`])) {
                assert.ok(names.includes(name), `${name} is not in ${names}`);
            }
        });
    }
});

/** Replaces a program in the stack's copy of the project with that of a commit. */
function restore(stack: TestStack, commit: string, folder: string): void {
    rmSync(join(stack.folder, "examples"), { recursive: true });
    const archive = join(projectFolder, "test", "earlier", `${commit}.tar.gz`);
    execFileSync("tar", ["-xzf", archive, "-C", stack.folder, ...(folder === "." ? [] : [folder])]);
}

function configure(stack: TestStack): void {
    stack.configure({ cluster: smallCluster() });
}

/** Installs the present npm package. It is compiled in the stack's copy, because other tests use the project's dist. */
function install({ folder, programFolder }: TestStack): void {
    for (const part of ["cli", "examples/ci", "lab", "toolchain"]) {
        cpSync(join(projectFolder, part), join(folder, part), { recursive: true });
    }
    const npm = (...args: string[]): string => execFileSync("npm", args, { cwd: folder, encoding: "utf8" }).trim();
    npm("exec", "--no", "tsx", "package/compile.ts");
    const archive = join(folder, npm("pack", "--silent", "--ignore-scripts"));
    const installed = join(programFolder, "node_modules", "kubeadm-ha");
    mkdirSync(installed, { recursive: true });
    execFileSync("tar", ["-xzf", archive, "-C", installed, "--strip-components=1"]);
}
