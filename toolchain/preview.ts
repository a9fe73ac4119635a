import { Command } from "commander";
import { runProjectPulumi } from "./projectPulumi";
import { devStack, pulumiHere } from "./pulumiCommand";
import { runMain } from "./runMain";

async function main(): Promise<number> {
    const { args } = new Command("npm run preview --")
        .description(
            "Shows the plan of Pulumi.dev.yaml with the real engine. It needs no root, no lab and no Kubernetes.",
        )
        .argument("[options...]", "of 'pulumi preview', such as --diff or --json")
        .allowUnknownOption()
        .parse();
    // This fails if the stack exists. The preview reports any other cause itself.
    return runProjectPulumi(["preview", "--stack", devStack, ...args], (environment) =>
        pulumiHere(["stack", "init", devStack, "--no-select", "--non-interactive"], environment),
    );
}

runMain(main);
