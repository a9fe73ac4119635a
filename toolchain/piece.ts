import type { BuildTool } from "./buildTools";
import type { Checksum } from "./checksum";

/** Something that the project needs on the machine where it runs: a program, a plugin, a bundle. */
export interface Piece {
    /** For instance "pulumi", "pulumi-resource-tls", "bundle". */
    name: string;
    /** Exact, without a leading v. */
    version: string;
    /** Architecture that it is for, if that can differ from this machine's. */
    architecture?(): string;
    /**
     * Files and folders, relative to toolchain/, that determine how the piece is made. Their content is hashed into the
     * cache key.
     */
    recipe: string[];
    /**
     * Tools that the last source needs; see buildTools.ts. They are checked and installed only before that source is
     * tried.
     */
    buildTools: BuildTool[];
    /** Names of pieces that must exist before this one can be made. `Workshop.piece` returns their folders. */
    dependsOn?: string[];
    /** Sources, tried in order until one does not refuse. */
    sources: Source[];
    /**
     * Puts the finished piece where others find it, for instance a plugin for the engine.
     * Called on every run, even if nothing is made: it must be quick, repeatable and open no connection.
     */
    place?(folder: string): void;
}

/** One way to get a piece. */
export interface Source {
    /** "on this machine", "official download", "build from Go modules" … */
    title: string;
    /**
     * Fills the empty folder `into`. Throws SourceRefused with the reason if this source cannot provide the piece here.
     */
    make(into: string, workshop: Workshop): Promise<void>;
}

export interface RunOptions {
    cwd?: string;
    /** Added to this process's environment. */
    env?: Record<string, string>;
}

/** One run of Go's compiler. */
export interface Compilation extends RunOptions {
    /** Shown in the progress line. */
    title: string;
    /** Its cost in a first `npm start`, for the estimate. */
    cpuSeconds: number;
    cwd: string;
    /** Go's subcommand with its flags. */
    command: string[];
    packages: string[];
    /** Replace the tags of goFlags.ts. */
    tags?: string[];
    /** Completes the folder `cwd` before its modules are fetched. */
    prepare?(): Promise<void>;
}

/** Functions and folders that a source can use to make a piece. */
export interface Workshop {
    /**
     * Runs a command and writes its output to the piece's log file. If it fails, throws an error with the log's last
     * lines.
     */
    run(command: string, args: string[], options?: RunOptions): Promise<void>;
    /**
     * Downloads a file and checks it. Resumes an interrupted attempt. An empty `expected` means no check: use it only
     * for files without a published checksum, such as the lists of checksums.
     * Throws SourceRefused with the reason if the file is unreachable, missing or wrong. Throws a different error if
     * the download is interrupted several times.
     * @param headers a file with headers to send
     */
    download(url: string, to: string, expected: Checksum, headers?: string): Promise<void>;
    /**
     * Runs the project's Go with the project's caches and CGO_ENABLED=0, the GOFLAGS of goFlags.ts,
     * GOTOOLCHAIN set. `env` overrides these.
     */
    go(args: string[], options: RunOptions & { cwd: string }): Promise<void>;
    /** Like `go`, but returns the output, trimmed. */
    goOutput(args: string[], options: RunOptions & { cwd: string }): Promise<string>;
    /** Compiles, in the order of the calls. Make all calls at once, so that modules are fetched ahead. */
    compile(compilation: Compilation): Promise<void>;
    /** Writes what the source is doing to the piece's log. */
    say(words: string): void;
    /** Folder that is kept after an interruption, and removed when the piece is finished. */
    scratch: string;
    /** Returns the folder of a piece that `dependsOn` names. */
    piece(name: string): string;
}

/** Thrown by a source that cannot provide the piece on this machine. The user sees its message as the reason. */
export class SourceRefused extends Error {
    override name = "SourceRefused";
}

/** Thrown if a download site does not answer. That is normal behind a mirror, so the user hears it only once. */
export class Unreachable extends SourceRefused {}

/** Thrown if the machine has no copy of the piece. That is normal, so the user does not hear of it. */
export class NotInstalled extends SourceRefused {}
