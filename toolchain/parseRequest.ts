import { type ParseArgsOptionsConfig, parseArgs } from "node:util";
import { isClone, projectFolder } from "./projectState";

/** Folder of the Pulumi program, if the user names none. */
export const defaultFolder = isClone ? projectFolder : process.cwd();

/** Options of every command that works on a stack. */
const ofStack = {
    stack: { type: "string" as const, short: "s" },
    cwd: { type: "string" as const, default: defaultFolder },
};

/** Prints a command's usage and ends, if its arguments ask for it. */
export function helpIfAsked(usage: string): void {
    if (process.argv.slice(2).some((word) => word === "--help" || word === "-h")) {
        console.log(usage);
        process.exit(0);
    }
}

/**
 * Reads the arguments of a command that works on a stack.
 * @param options in addition to --stack and --cwd
 * @param allowPositionals whether the command has arguments that are not options
 * @throws Error with the usage if an argument is unknown
 */
export function parseRequest<Options extends ParseArgsOptionsConfig>(
    usage: string,
    options: Options,
    allowPositionals = false,
) {
    helpIfAsked(usage);
    try {
        return parseArgs({ args: process.argv.slice(2), options: { ...ofStack, ...options }, allowPositionals });
    } catch (error) {
        throw new Error(`${(error as Error).message}\n\n${usage}`);
    }
}

/**
 * @param flags values by name; undefined for a flag that was not given
 * @throws Error with the usage if more than one of these flags was given
 */
export function refuseTogether(usage: string, flags: Record<string, unknown>): void {
    const given = Object.keys(flags).flatMap((name) => (flags[name] === undefined ? [] : [`--${name}`]));
    if (given.length > 1) {
        throw new Error(`${new Intl.ListFormat("en").format(given)} exclude each other. Use one of them.\n\n${usage}`);
    }
}
