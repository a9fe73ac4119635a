import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ensureTools } from "./buildTools";
import { FirstCompilation } from "./compiler";
import { inWords } from "./duration";
import { removeFetchedModules } from "./fetchedModules";
import { type GoCommand, goCommand, goPiece } from "./go";
import { withLock } from "./lock";
import { NotInstalled, type Piece, type Source, SourceRefused, Unreachable } from "./piece";
import { pieceNamed, piecePlaces } from "./piecePlaces";
import { Progress } from "./progress";
import { showProgress } from "./progressLine";
import { createWorkshop } from "./workshop";

/** A finished piece, and how it was made. */
export interface Made {
    piece: Piece;
    folder: string;
    /** Title of the source that it came from. */
    source: string;
    /** Time that it took to make, without the wait for earlier pieces. */
    seconds: number;
    /** Whether it was made just now, not found in the cache. */
    fresh: boolean;
}

type Say = (words: string) => void;

/** What the pieces that are made together share. */
interface Run {
    all: Piece[];
    missing: Piece[];
    /** Prints a message, unless it was printed before. */
    say: Say;
    progress: Progress;
    first: FirstCompilation;
    /** Aborted by the first failure. */
    signal: AbortSignal;
    go?: Promise<GoCommand>;
}

/**
 * Makes the missing pieces among `wanted`, after the pieces that they depend on, and returns all of `wanted`.
 * If none is missing, it only checks for files: it starts no process, opens no connection and prints nothing.
 */
export async function ensurePieces(wanted: Piece[], all: Piece[], say: Say = console.error): Promise<Made[]> {
    // Pieces wait for earlier ones while they hold their locks, so all processes must agree on the order.
    const needed = inOrder(
        [...wanted].sort((one, other) => all.indexOf(one) - all.indexOf(other)),
        all,
    );
    const missing = needed.filter((piece) => !existsSync(piecePlaces(piece, all).finished));
    if (missing.length > 0) {
        await makeTogether(missing, all, say);
        removeFetchedModules();
    }
    for (const piece of needed) {
        piece.place?.(piecePlaces(piece, all).finished);
    }
    return wanted.map((piece) => ({ ...history(piece, all), fresh: missing.includes(piece) }));
}

/** Returns the pieces and their dependencies without duplicates, each after those that it depends on. */
function inOrder(wanted: Piece[], all: Piece[]): Piece[] {
    const ordered = new Set<Piece>();
    const add = (piece: Piece) => {
        for (const name of piece.dependsOn ?? []) {
            add(pieceNamed(name, all));
        }
        ordered.add(piece);
    };
    wanted.forEach(add);
    return [...ordered];
}

/** Makes pieces side by side. Those that are compiled take turns at the compiler. Throws the first failure. */
async function makeTogether(missing: Piece[], all: Piece[], print: Say): Promise<void> {
    const progress = new Progress(missing.map(titleOf));
    const line = showProgress(() => progress.line(), print);
    const failed = new AbortController();
    const say = withoutRepeats(line.say);
    const run: Run = { all, missing, progress, first: new FirstCompilation(), say, signal: failed.signal };
    run.say(`Making ${missing.map(({ name }) => name).join(", ")}`);
    const making = new Map<Piece, Promise<unknown>>();
    const ended = (pieces: Piece[]) => Promise.all(pieces.map((piece) => making.get(piece)));
    for (const piece of missing) {
        const turn = usesGo(piece) ? ended(missing.filter(usesGo)) : undefined;
        const dependencies = ended((piece.dependsOn ?? []).map((name) => pieceNamed(name, all)));
        making.set(
            piece,
            dependencies
                .then(() => ensurePiece(piece, run, turn))
                .catch((error) => failed.abort(error))
                .finally(() => progress.finish(titleOf(piece))),
        );
    }
    await ended(missing);
    line.close();
    failed.signal.throwIfAborted();
}

function usesGo({ buildTools }: Piece): boolean {
    return buildTools.includes("go");
}

function withoutRepeats(say: Say): Say {
    const said = new Set<string>();
    return (words) => {
        if (!said.has(words)) {
            said.add(words);
            say(words);
        }
    };
}

function titleOf({ name, version }: Piece): string {
    return `${name} ${version}`;
}

/** Makes one piece, unless another process does so first. It compiles nothing before `turn` is fulfilled. */
async function ensurePiece(piece: Piece, run: Run, turn?: Promise<unknown>): Promise<string> {
    const places = piecePlaces(piece, run.all);
    const say: Say = (words) => run.say(`${titleOf(piece)}: ${words}`);
    const waiting = (pid: number) =>
        say(`waits for process ${pid}, which is making it; to follow its progress: tail -f ${places.log}`);
    await withLock(places.lock, waiting, async () => {
        if (existsSync(places.finished)) {
            return;
        }
        let started = Date.now();
        void turn?.then(() => {
            started = Date.now();
        });
        const source = await firstWilling(piece, run, turn);
        const seconds = (Date.now() - started) / 1000;
        mkdirSync(dirname(places.finished), { recursive: true });
        mkdirSync(dirname(places.history), { recursive: true });
        writeFileSync(
            places.history,
            `${JSON.stringify({ source: source.title, seconds, made: new Date().toISOString() })}\n`,
        );
        moveIntoPlace(places.unfinished, places.finished);
        rmSync(dirname(places.unfinished), { recursive: true, force: true });
        say(`done in ${inWords(seconds)} (${source.title})`);
    });
    return places.finished;
}

/**
 * Renames the folder of a finished piece. If the piece exists already, for instance from a copied cache, that one is
 * kept: both have the same content.
 */
function moveIntoPlace(unfinished: string, finished: string): void {
    try {
        renameSync(unfinished, finished);
    } catch (error) {
        if (!["ENOTEMPTY", "EEXIST"].includes((error as NodeJS.ErrnoException).code ?? "")) {
            throw error;
        }
    }
}

/** Tries the sources in their order and returns the one that filled the unfinished folder. */
async function firstWilling(piece: Piece, run: Run, turn?: Promise<unknown>): Promise<Source> {
    const { unfinished, log } = piecePlaces(piece, run.all);
    const refusals: string[] = [];
    mkdirSync(dirname(log), { recursive: true });
    writeFileSync(log, `${new Date().toISOString()} ${piece.name} ${piece.version}\n`);
    for (const source of piece.sources) {
        run.signal.throwIfAborted();
        rmSync(unfinished, { recursive: true, force: true });
        mkdirSync(unfinished, { recursive: true });
        try {
            await makeFrom(source, piece, run, turn);
            return source;
        } catch (error) {
            if (!(error instanceof SourceRefused)) {
                throw failure(piece, log, `${source.title}: ${(error as Error).message}`);
            }
            refusals.push(`${source.title}: ${error.message}`);
            appendFileSync(log, `${refusals.at(-1)}\n`);
            if (error instanceof Unreachable && source !== piece.sources.at(-1)) {
                run.say("Official downloads are unreachable from this machine, so the programs are built from source.");
            } else if (!(error instanceof NotInstalled)) {
                run.say(`${titleOf(piece)}: ${refusals.at(-1)}`);
            }
        }
    }
    throw failure(piece, log, ["no source can provide it", ...refusals].join("\n  "));
}

async function makeFrom(source: Source, piece: Piece, run: Run, turn?: Promise<unknown>): Promise<void> {
    const { unfinished, scratch, log } = piecePlaces(piece, run.all);
    const { all, missing, say, progress, first, signal } = run;
    if (source === piece.sources.at(-1)) {
        ensureTools(
            missing.concat(piece).flatMap((each) => each.buildTools),
            say,
        );
    }
    const workshop = createWorkshop({
        log,
        scratch,
        turn,
        first,
        progress,
        signal,
        say: (words) => appendFileSync(log, `${words}\n`),
        goCommand: () => (run.go ??= goCommand(() => ensurePiece(goPiece, run))),
        piece: (name) => piecePlaces(pieceNamed(name, all), all).finished,
    });
    await source.make(unfinished, workshop);
}

function failure(piece: Piece, log: string, why: string): Error {
    return new Error(
        `${piece.name} ${piece.version} could not be made.\n  ${why}\n` +
            `  The full output is in ${log}\n` +
            `  To continue where this stopped, fix the cause, then run: npm run toolchain -- ${piece.name}@${piece.version}`,
    );
}

function history(piece: Piece, all: Piece[]): Omit<Made, "fresh"> {
    const places = piecePlaces(piece, all);
    const { source = "unknown", seconds = 0 } = existsSync(places.history)
        ? JSON.parse(readFileSync(places.history, "utf8"))
        : {};
    return { piece, folder: places.finished, source, seconds };
}
