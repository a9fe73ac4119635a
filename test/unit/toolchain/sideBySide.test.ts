import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { compilerRuntime } from "../../../toolchain/compiler";
import { fetchedModules } from "../../../toolchain/fetchedModules";
import { withLock } from "../../../toolchain/lock";
import { ensurePieces } from "../../../toolchain/maker";
import { NotInstalled, type Piece, type Source, Unreachable } from "../../../toolchain/piece";
import { piecePlaces } from "../../../toolchain/piecePlaces";
import { greeting, temporaryCache, writes } from "./temporaryCache";

/** Stands in for Go. A "package" is a shell command that runs as its compilation. */
const go = `#!/bin/bash
case $1 in
  version) echo go version go1.26.8 ;;
  list) mkdir -p "$GOMODCACHE"; eval "\${ON_FETCH:-}"; echo >>fetched ;;
  build) eval "\${!#}" ;;
esac
`;

describe("making pieces side by side", () => {
    const { folder, recipe } = temporaryCache();
    let path: string | undefined;

    beforeEach(() => {
        path = process.env.PATH;
        writeFileSync(join(folder(), "go"), go, { mode: 0o755 });
        process.env.PATH = [folder(), path].join(delimiter);
    });
    afterEach(() => {
        process.env.PATH = path;
    });

    function compiled(name: string, ...scripts: string[]): Piece {
        const make: Source["make"] = async (_into, { compile }) => {
            const common = { title: name, cpuSeconds: 1, cwd: folder(), command: ["build"] };
            await Promise.all(scripts.map((script) => compile({ ...common, packages: [script] })));
        };
        return greeting(recipe("a"), { name, buildTools: ["go"], sources: [{ title: "build", make }] });
    }

    function scripted(name: string, script: string): Piece {
        const make: Source["make"] = (_into, { run }) => run("bash", ["-c", script], { cwd: folder() });
        return greeting(recipe("a"), { name, sources: [{ title: "script", make }] });
    }

    async function make(...pieces: Piece[]): Promise<string> {
        const said: string[] = [];
        await ensurePieces([...pieces].reverse(), pieces, (words) => said.push(words));
        return said.join("\n");
    }

    const until = (condition: string): string =>
        `until [[ ${condition} ]]; do ((SECONDS < 20)) || exit 9; sleep 0.02; done`;

    it("fetches modules and makes other pieces beside one compiler, which keeps the list's order", async () => {
        await make(
            compiled(
                "engine",
                `${until("-e root && $(wc -l <fetched) -eq 3")}; sleep 0.1; echo 1 >>order`,
                "echo 2 >>order",
            ),
            compiled("bundle", "echo 3 >>order"),
            scripted("root", "touch root"),
        );
        assert.equal(readFileSync(join(folder(), "order"), "utf8"), "1\n2\n3\n");
    });

    it("fetches the modules of the first compilation before those of other pieces", async () => {
        const fetching = (name: string, ON_FETCH: string): Piece => {
            const compilation = { title: name, cpuSeconds: 1, cwd: folder(), command: ["build"], packages: ["true"] };
            const make: Source["make"] = (_into, { compile }) => compile({ ...compilation, env: { ON_FETCH } });
            return greeting(recipe("a"), { name, buildTools: ["go"], sources: [{ title: "build", make }] });
        };
        await make(fetching("engine", "sleep 0.3; echo 1 >>order"), fetching("bundle", "echo 2 >>order"));
        assert.equal(readFileSync(join(folder(), "order"), "utf8"), "1\n2\n");
    });

    it("stops the compiler at the first failure, reports that one, and keeps the modules", async () => {
        const engine = compiled("engine", "touch begun; exec sleep 20");
        const pieces = [engine, compiled("bundle", "true"), scripted("root", `${until("-e begun")}; exit 3`)];
        await assert.rejects(make(...pieces), /^Error: root 1\.0\.0 could not be made.*exit code 3/s);
        assert.deepEqual(
            pieces.filter((piece) => existsSync(piecePlaces(piece, pieces).finished)),
            [],
        );
        assert.equal(existsSync(fetchedModules()), true);
    });

    it("removes the modules at the end, unless another piece is being made", async () => {
        const other = compiled("other", "true");
        await withLock(
            piecePlaces(other, [other]).lock,
            () => {},
            () => make(compiled("engine", "true")),
        );
        assert.equal(existsSync(fetchedModules()), true);
        await make(other);
        assert.equal(existsSync(fetchedModules()), false);
    });

    it("says once that official downloads are unreachable, and logs why", async () => {
        const sources: Source[] = [
            { title: "on this machine", make: () => Promise.reject(new NotInstalled("not on PATH")) },
            { title: "official download", make: () => Promise.reject(new Unreachable("Connection refused")) },
            writes("built"),
        ];
        const pieces = ["engine", "bundle"].map((name) => greeting(recipe("a"), { name, sources }));
        const said = await make(...pieces);
        assert.equal(said.match(/Official downloads are unreachable/g)?.length, 1);
        assert.doesNotMatch(said, /refused|PATH/);
        assert.match(readFileSync(piecePlaces(pieces[1], pieces).log, "utf8"), /Connection refused/);
    });

    it("lets the compilers spend memory only if the machine has it", () => {
        assert.deepEqual(compilerRuntime(2, 16 * 2 ** 30), { GOGC: "400", GOMEMLIMIT: "4096MiB", GOMAXPROCS: "1" });
        assert.equal(compilerRuntime(16, 8 * 2 ** 30).GOGC, "100");
    });
});
