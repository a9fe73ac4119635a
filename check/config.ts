import { effectiveConfig } from "../config/effectiveConfig";
import { commandLine } from "../toolchain/commandLine";
import { parseRequest } from "../toolchain/parseRequest";
import { runMain } from "../toolchain/runMain";
import { openStackDiscreetly } from "./openStack";
import { configOfStack } from "./stackHosts";

const usage = `${commandLine("config", "[--effective] [--stack NAME] [--cwd FOLDER]")}

Shows the settings of the cluster, and where each one is from.

  --effective    also those that have their default
  --stack NAME   default: the selected stack
  --cwd FOLDER   folder of the Pulumi program; default: this project`;

async function main(): Promise<number> {
    const { effective, stack, cwd } = parseRequest(usage, { effective: { type: "boolean" } }).values;
    const { settings, outputs } = await openStackDiscreetly(stack, cwd);
    const { config, masterCount } = configOfStack(settings);
    const all = effectiveConfig(config, await outputs(), masterCount);
    for (const { path, value, source } of all.filter((one) => effective || one.source !== "default")) {
        console.log(`${path}: ${JSON.stringify(value)}   # ${source}`);
    }
    return 0;
}

runMain(main);
