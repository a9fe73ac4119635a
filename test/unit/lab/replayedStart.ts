// Runs lab/start.ts without a toolchain, a lab or an engine. Arguments: the state folder, and a shell script that stands
// for `pulumi up`.
import childProcess, { type SpawnOptions } from "node:child_process";

const [state, up] = process.argv.splice(2);

function replace(file: string, changes: object): void {
    const id = require.resolve(`../../../${file}`);
    const exports = { ...require(id), ...changes };
    Object.assign(require.cache[id] as NodeJS.Module, { exports });
}

replace("toolchain/projectState", { stateFolder: () => state });
replace("toolchain/ensure", { ensure: async () => [] });
replace("lab/lab", { Lab: { open: () => ({ folder: state, runningElsewhere: () => undefined, up: async () => {} }) } });
replace("lab/preflight", { preflight: () => ({ problems: [], warnings: [] }) });

const { spawn } = childProcess;
Object.assign(childProcess, {
    spawn: (command: string, args: string[], options: SpawnOptions) =>
        command.endsWith("/tsx")
            ? spawn("sh", ["-c", args[1] === "up" ? up : "true"], { ...options, cwd: `${__dirname}/recordings` })
            : spawn(command, args, options),
});

require("../../../lab/start");
