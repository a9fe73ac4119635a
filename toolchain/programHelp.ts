import { spawnSync } from "node:child_process";

/**
 * Answers `--help` for a script that passes its arguments on to a program, and ends. Builds nothing.
 * @param find returns the program's path, or throws if it is missing
 */
export function programHelp(name: string, summary: string, find: () => string): void {
    const args = process.argv.slice(2);
    // What follows "--" is for yet another program: kubectl exec POD -- df -h
    if (args.slice(0, [...args, "--"].indexOf("--")).some((word) => word === "--help" || word === "-h")) {
        console.log(`Usage: npm run ${name} -- [arguments of ${name}]\n\n${summary}\n`);
        const command = args.slice(
            0,
            args.findIndex((word) => word.startsWith("-")),
        );
        try {
            process.exitCode = spawnSync(find(), [...command, "--help"], { stdio: "inherit" }).status ?? 1;
        } catch (error) {
            console.log((error as Error).message);
        }
        process.exit();
    }
}
