import { Command } from "commander";
import { table } from "../cli/table";
import { inWords } from "./duration";
import { newRelease } from "./kubernetes/newRelease/newRelease";
import { ensurePieces, type Made } from "./maker";
import type { Piece } from "./piece";
import { pieceNamed } from "./piecePlaces";
import { neededPieces, pieces, piecesOfLab } from "./pieces";
import { runMain } from "./runMain";

async function main(): Promise<void> {
    const { args: names } = new Command("npm run toolchain --")
        .description(
            "Downloads or builds programs. 'new-release VERSION [GO_VERSION]' adds a Kubernetes release to those with bundles.",
        )
        .argument(
            "[pieces...]",
            `default: all that are needed. ${[...new Set(pieces.map(({ name }) => name))].join(" ")}`,
        )
        .parse();
    if (names[0] === "new-release") {
        return newRelease(names[1], names[2]);
    }
    const started = Date.now();
    const wanted = names.length > 0 ? names.map((name) => pieceNamed(name, pieces)) : piecesForThisMachine();
    const made = await ensurePieces(wanted, pieces);
    console.log(summary(made));
    console.log(`The toolchain is complete after ${inWords((Date.now() - started) / 1000)}.`);
}

/** Returns all needed pieces, without those of the lab if this machine cannot run one: a lab needs root on Linux. */
function piecesForThisMachine(): Piece[] {
    return canHaveLab() ? neededPieces : neededPieces.filter((piece) => !piecesOfLab.includes(piece));
}

function canHaveLab(): boolean {
    return process.platform === "linux" && process.getuid?.() === 0;
}

function summary(made: Made[]): string {
    const rows = made.map(({ piece, source, seconds, fresh, folder }) => [
        piece.name,
        piece.version,
        source,
        `${inWords(seconds)}${fresh ? "" : " (earlier)"}`,
        folder,
    ]);
    return table(["piece", "version", "source", "took", "folder"], rows);
}

runMain(main);
