import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { bundle, derivedBundles } from "../../../toolchain/kubernetes/bundle";
import { readImageArchive } from "../../../toolchain/kubernetes/derived/imageArchive";
import { composeImage, layerOf, writeImageArchive } from "../../../toolchain/kubernetes/ociImage";
import { textEntry } from "../../../toolchain/kubernetes/tar";
import { pieceNamed, recipeHash } from "../../../toolchain/piecePlaces";
import { neededPieces, pieces } from "../../../toolchain/pieces";

describe("bundles that are derived from the default one", () => {
    it("are made only on request, from recipes that exist", () => {
        assert.equal(pieceNamed("bundle", pieces), bundle);
        assert.ok(derivedBundles.length > 0);
        for (const piece of derivedBundles) {
            assert.ok(!neededPieces.includes(piece), piece.version);
            assert.match(recipeHash(piece, pieces), /^[0-9a-f]{12}$/);
        }
    });

    it("compile neither the node software nor what conda-forge provides", () => {
        const { recipe } = pieceNamed("bundle@1.34.3", pieces);
        assert.deepEqual(
            recipe.filter((path) => path.includes("/modules/")).map((path) => basename(path)),
            ["coredns-1.12.1", "etcd-3.6.5", "etcd-3.5.33"],
        );
    });

    it("take images from an archive unchanged", async () => {
        const scratch = mkdtempSync(join(tmpdir(), "derived-"));
        try {
            const layers = [await layerOf([textEntry("hello", "hello")])];
            const spec = { architecture: "amd64", created: "2026-01-01T00:00:00Z", config: { Entrypoint: [] }, layers };
            const images = ["example.com/a:1", "example.com/b:2"].map((name) => composeImage({ ...spec, name }));
            const [first, second] = ["first.tar", "second.tar"].map((name) => join(scratch, name));
            await writeImageArchive(first, images);
            const run = async (command: string, args: string[]) => void execFileSync(command, args);
            await writeImageArchive(second, await readImageArchive(first, { run, scratch }));
            assert.ok(readFileSync(second).equals(readFileSync(first)));
        } finally {
            rmSync(scratch, { recursive: true });
        }
    });
});
