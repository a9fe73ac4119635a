import { spawn } from "node:child_process";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commandOfTheMachine } from "./commandOnPath";
import { ensure } from "./ensure";
import { runsBundles } from "./kubernetes/architecture";
import { kubectlPath } from "./locate";
import { preparePulumi } from "./preparePulumi";
import { programHelp } from "./programHelp";
import { stateFolder } from "./projectState";
import { pulumiHere, selectDevStackIfThere } from "./pulumiCommand";
import { runMain } from "./runMain";

async function main(): Promise<number> {
    programHelp("kubectl", "Runs kubectl with the kubeconfig of the selected stack.", kubectl);
    const environment = await preparePulumi();
    if (runsBundles()) {
        await ensure("bundle");
    }
    return run(kubectl(), process.argv.slice(2), { ...process.env, KUBECONFIG: kubeconfigFile(environment) });
}

/** Returns the bundle's kubectl, or the machine's if the bundle's cannot run here. */
function kubectl(): string {
    const found = runsBundles() ? kubectlPath() : commandOfTheMachine("kubectl");
    if (!found) {
        throw new Error(
            "There is no kubectl on this machine. Install it (kubernetes.io, Install Tools), then run this again.",
        );
    }
    return found;
}

/**
 * Returns a file with the stack's kubeconfig that only its owner can read. Writes it only if the stack's output has
 * changed.
 */
function kubeconfigFile(environment: NodeJS.ProcessEnv): string {
    const kubeconfig = kubeconfigOutput(environment);
    const file = join(stateFolder(), "kubeconfig");
    if (!existsSync(file) || readFileSync(file, "utf8") !== kubeconfig) {
        writeFileSync(`${file}.new`, kubeconfig, { mode: 0o600 });
        renameSync(`${file}.new`, file);
    }
    return file;
}

function kubeconfigOutput(environment: NodeJS.ProcessEnv): string {
    const output = () =>
        pulumiHere(["stack", "output", "kubeconfig", "--show-secrets", "--non-interactive"], environment);
    let { status, stdout, stderr } = output();
    if (status !== 0 && selectDevStackIfThere(environment)) {
        ({ status, stdout, stderr } = output());
    }
    if (status !== 0) {
        throw new Error(
            `The stack has no kubeconfig: ${stderr.trim()}\nCreate the cluster first: npm start, or npm run pulumi -- up`,
        );
    }
    return stdout;
}

function run(command: string, args: string[], env: NodeJS.ProcessEnv): Promise<number> {
    return new Promise((resolve, reject) => {
        process.on("SIGINT", () => {});
        const child = spawn(command, args, { env, stdio: "inherit" });
        child.on("error", reject);
        child.on("close", (status, signal) => resolve(signal ? 130 : (status ?? 1)));
    });
}

runMain(main);
