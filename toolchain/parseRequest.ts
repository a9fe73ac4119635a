/** Prints a command's usage and ends, if its arguments ask for it. */
export function helpIfAsked(usage: string): void {
    if (process.argv.slice(2).some((word) => word === "--help" || word === "-h")) {
        console.log(usage);
        process.exit(0);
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
