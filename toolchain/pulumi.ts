import { join } from "node:path";
import { engineFolder } from "./locate";
import { programHelp } from "./programHelp";
import { runProjectPulumi } from "./projectPulumi";
import { selectDevStack } from "./pulumiCommand";
import { runMain } from "./runMain";

async function main(): Promise<number> {
    programHelp("pulumi", "Runs the Pulumi CLI with all settings that it needs.", () => join(engineFolder(), "pulumi"));
    const args = process.argv.slice(2);
    return runProjectPulumi(args, (environment) => selectDevStack(args, environment));
}

runMain(main);
