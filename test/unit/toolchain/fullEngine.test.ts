import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pulumiPieces } from "../../../toolchain/ensure";
import { pulumiEnvironment } from "../../../toolchain/locate";
import type { Compilation, Piece, Workshop } from "../../../toolchain/piece";
import { piecePlaces } from "../../../toolchain/piecePlaces";
import { pieces } from "../../../toolchain/pieces";
import { ensureEngineFor } from "../../../toolchain/preparePulumi";
import { usesClouds } from "../../../toolchain/pulumi/cloudUse";
import { engine } from "../../../toolchain/pulumi/engine";
import { fullEngine } from "../../../toolchain/pulumi/fullEngine";
import { temporaryCache, writes } from "./temporaryCache";

describe("the full engine", () => {
    const { folder } = temporaryCache();
    const real = { ...fullEngine };
    const { error } = console;
    const binOf = (piece: Piece): string => join(piecePlaces(piece, pieces).finished, "bin");
    const uses = (line: string, backend?: string): boolean =>
        usesClouds({ args: line.split(" "), folder: folder() }, backend);

    /** Returns the folder of the CLI that runs these arguments. @param source of the piece `pulumi` */
    async function engineFor(args: string[], source = "build from Go modules"): Promise<string | undefined> {
        const { history } = piecePlaces(engine, pieces);
        mkdirSync(binOf(engine), { recursive: true });
        mkdirSync(dirname(history), { recursive: true });
        writeFileSync(history, JSON.stringify({ source }));
        Object.assign(fullEngine, { buildTools: [], sources: [writes("an engine")] });
        console.error = () => {};
        await ensureEngineFor({ args, folder: folder() });
        return pulumiEnvironment().PATH?.split(":")[0];
    }
    afterEach(() => {
        Object.assign(fullEngine, real);
        console.error = error;
    });

    it("is made by the first command that needs it, and serves all later ones", async () => {
        assert.ok(!pulumiPieces.includes(fullEngine.name));
        assert.equal(await engineFor(["up"]), binOf(engine));
        assert.equal(await engineFor(["login", "gs://state"]), binOf(fullEngine));
        assert.equal(await engineFor(["up"]), binOf(fullEngine));
    });

    it("is not made beside an official engine", async () => {
        assert.equal(await engineFor(["login", "gs://state"], "official download"), binOf(engine));
        assert.ok(!existsSync(piecePlaces(fullEngine, pieces).finished));
    });

    it("is needed for the buckets of Azure and Google, and for a cloud's KMS", () => {
        assert.ok(uses("up", "azblob://state"));
        assert.ok(uses("up", "gs://state"));
        assert.ok(uses("stack init prod --secrets-provider=awskms://alias/a"));
        assert.ok(uses("stack change-secrets-provider azurekeyvault://a/keys/b"));
        assert.ok(uses("env setup aws"));
    });

    it("is needed if a stack file names a cloud's KMS", () => {
        mkdirSync(join(folder(), "other"));
        writeFileSync(join(folder(), "other", "Pulumi.prod.yaml"), "config: {}\nsecretsprovider: gcpkms://a\n");
        assert.ok(!uses("up"));
        assert.ok(uses("up --cwd other"));
        assert.ok(uses("-C other config get a"));
        assert.ok(uses("up --config-file other/Pulumi.prod.yaml"));
    });

    it("is not needed for S3, Vault, or a setting with such a URL", () => {
        writeFileSync(join(folder(), "Pulumi.prod.yaml"), "secretsprovider: hashivault://a\nconfig:\n  a: gs://b\n");
        assert.ok(!uses("up", "s3://state"));
        assert.ok(!uses("config set bucket gs://backups"));
        assert.ok(!uses("up --cwd missing"));
    });

    it("is compiled from the unchanged source, beside the language host of the usual engine", async () => {
        mkdirSync(binOf(engine), { recursive: true });
        for (const program of ["pulumi", "pulumi-language-nodejs"]) {
            writeFileSync(join(binOf(engine), program), "");
        }
        const compiled: Compilation[] = [];
        const workshop = {
            piece: () => dirname(binOf(engine)),
            compile: async (one: Compilation) => void compiled.push(one),
        };
        await fullEngine.sources[0].make(join(folder(), "made"), workshop as unknown as Workshop);
        assert.deepEqual(readdirSync(join(folder(), "made", "bin")), ["pulumi-language-nodejs"]);
        assert.deepEqual(
            compiled.map(({ command, prepare }) => [command.at(-1), prepare]),
            [[join(folder(), "made", "bin", "pulumi"), undefined]],
        );
    });
});
