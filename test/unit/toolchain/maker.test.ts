import assert from "node:assert/strict";
import childProcess from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import net from "node:net";
import { join } from "node:path";
import { ensurePieces } from "../../../toolchain/maker";
import type { Piece, Workshop } from "../../../toolchain/piece";
import { piecePlaces } from "../../../toolchain/piecePlaces";
import { greeting, refuses, temporaryCache, writes } from "./temporaryCache";

describe("building an artifact", () => {
    const { recipe } = temporaryCache();

    async function make(piece: Piece, all = [piece]): Promise<string[]> {
        const said: string[] = [];
        await ensurePieces([piece], all, (words) => said.push(words));
        return said;
    }

    const content = (piece: Piece) => readFileSync(join(piecePlaces(piece, [piece]).finished, "greeting.txt"), "utf8");

    it("uses the first available source, and reports why others were refused", async () => {
        const sources = [refuses("on this machine", "it has version 0.9"), refuses("official download", "no network")];
        const piece = greeting(recipe("a"), { sources: [...sources, writes("built"), writes("never")] });
        const said = (await make(piece)).join("\n");
        assert.equal(content(piece), "built");
        assert.match(said, /on this machine: it has version 0\.9/);
        assert.match(said, /official download: no network/);
        assert.match(said, /done in [\d.]+ s \(written here\)/);
    });

    it("lists every source with its reason if all refuse, and leaves no partial result", async () => {
        const sources = [refuses("on this machine", "too old"), refuses("official download", "no network")];
        const piece = greeting(recipe("a"), { sources });
        await assert.rejects(make(piece), (error: Error) => {
            assert.match(error.message, /greeting 1\.0\.0 could not be made/);
            assert.match(error.message, /on this machine: too old\n.*official download: no network/);
            assert.match(error.message, /npm run toolchain -- greeting@1\.0\.0/);
            return true;
        });
        assert.equal(existsSync(piecePlaces(piece, [piece]).finished), false);
    });

    it("shows where a command failed and its last output, and logs the rest", async () => {
        const make_ = (_into: string, { run }: Workshop) =>
            run("bash", ["-c", "seq 100; echo no space left on device >&2; exit 3"], { cwd: "/" });
        const piece = greeting(recipe("a"), { sources: [{ title: "build", make: make_ }] });
        const { log } = piecePlaces(piece, [piece]);
        await assert.rejects(make(piece), (error: Error) => {
            assert.match(error.message, /build: "bash -c .*" in \/ failed with exit code 3/);
            assert.match(error.message, /\| 100\n.*\| no space left on device/);
            assert.doesNotMatch(error.message, /\| 50\n/);
            assert.ok(error.message.includes(log));
            return true;
        });
        assert.match(readFileSync(log, "utf8"), /^50$/m);
    });

    it("resumes an interrupted build, and deletes its temporary files at the end", async () => {
        let interrupted = true;
        const inTwoSteps = async (into: string, { scratch }: Workshop) => {
            const half = join(scratch, "half");
            assert.equal(existsSync(join(into, "greeting.txt")), false);
            if (interrupted) {
                writeFileSync(half, "half ");
                writeFileSync(join(into, "greeting.txt"), "unfinished");
                throw new Error("the power went");
            }
            writeFileSync(join(into, "greeting.txt"), `${readFileSync(half, "utf8")}and half`);
        };
        const piece = greeting(recipe("a"), { sources: [{ title: "build", make: inTwoSteps }] });
        await assert.rejects(make(piece), /the power went/);
        assert.equal(existsSync(piecePlaces(piece, [piece]).finished), false);
        interrupted = false;
        await make(piece);
        assert.equal(content(piece), "half and half");
        assert.equal(existsSync(piecePlaces(piece, [piece]).scratch), false);
    });

    it("builds dependencies first, and passes their folders on", async () => {
        const stem = greeting(recipe("a"), { name: "stem", sources: [writes("stem")] });
        const grow = async (into: string, workshop: Workshop) =>
            writeFileSync(join(into, "greeting.txt"), `${readdirSync(workshop.piece("stem"))}`);
        const leaf = greeting(recipe("a"), {
            name: "leaf",
            dependsOn: ["stem"],
            sources: [{ title: "grow", make: grow }],
        });
        await make(leaf, [leaf, stem]);
        const { finished } = piecePlaces(leaf, [leaf, stem]);
        assert.equal(readFileSync(join(finished, "greeting.txt"), "utf8"), "greeting.txt");
    });

    it("does nothing if the artifact exists: no process, connection or output", async () => {
        const piece = greeting(recipe("a"));
        await make(piece);
        const forbidden = () => assert.fail("a warm run must not do this");
        piece.sources = [{ title: "again", make: async () => forbidden() }];
        const { spawn, spawnSync } = childProcess;
        const { connect } = net.Socket.prototype;
        try {
            Object.assign(childProcess, { spawn: forbidden, spawnSync: forbidden });
            net.Socket.prototype.connect = forbidden as never;
            assert.deepEqual(await make(piece), []);
        } finally {
            Object.assign(childProcess, { spawn, spawnSync });
            net.Socket.prototype.connect = connect;
        }
    });

    it("links an existing artifact in every run, so that a lost link is restored", async () => {
        const placed: string[] = [];
        const piece = greeting(recipe("a"), { place: (folder) => void placed.push(folder) });
        await make(piece);
        await make(piece);
        const { finished } = piecePlaces(piece, [piece]);
        assert.deepEqual(placed, [finished, finished]);
    });

    it("keeps an artifact that another process has finished first", async () => {
        const piece = greeting(recipe("a"));
        const overtaken = async (into: string) => {
            mkdirSync(piecePlaces(piece, [piece]).finished, { recursive: true });
            writeFileSync(join(piecePlaces(piece, [piece]).finished, "greeting.txt"), "theirs");
            writeFileSync(join(into, "greeting.txt"), "ours");
        };
        piece.sources = [{ title: "slow build", make: overtaken }];
        await make(piece);
        assert.equal(content(piece), "theirs");
    });

    it("reports the source and the build time of an artifact, also in later runs", async () => {
        const piece = greeting(recipe("a"));
        const [first] = await ensurePieces([piece], [piece], () => {});
        const [again] = await ensurePieces([piece], [piece], () => {});
        assert.deepEqual([first.fresh, first.source], [true, "written here"]);
        assert.deepEqual([again.fresh, again.source, again.seconds], [false, "written here", first.seconds]);
    });
});
