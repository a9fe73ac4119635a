import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { cacheRoot } from "../toolchain/cache";
import { inWords } from "../toolchain/duration";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { pieceNamed, piecePlaces } from "../toolchain/piecePlaces";
import { pieces } from "../toolchain/pieces";
import { projectFolder, stateFolder } from "../toolchain/projectState";
import { runMain } from "../toolchain/runMain";
import { asStarted } from "../toolchain/sudo";
import { Lab } from "./lab";
import { defaultHosts } from "./labHosts";
import { runLogged } from "./loggedRun";
import { Machine } from "./machine";
import { preflight } from "./preflight";
import { phaseFilter } from "./pulumiPhases";
import { devLab } from "./registry";
import { refuseMachine } from "./requirements";

const description = `Creates a highly available cluster on this machine. It needs Linux and root.

  1. Checks the machine, and lists all problems.
  2. Downloads Pulumi and Kubernetes, or builds them, in ${cacheRoot()} (KUBEADM_HA_CACHE).
  3. Starts the lab's hosts: ${defaultHosts.join(" ")}.
  4. Runs pulumi up with Pulumi.dev.yaml, and waits until the nodes are Ready.
  5. Runs npm run verify: pods must reach each other, a Service, DNS and the API server.

You can run it again at any time: it continues where it stopped.
To remove the cluster: npm run pulumi -- destroy --run-program, then npm run lab -- down. More: docs/contributing/lab.md`;

const toolchain = [...pulumiPieces, "lab-rootfs", "bundle"];
const tsx = join(projectFolder, "node_modules", ".bin", "tsx");

/**
 * npm start: sets up the toolchain, the lab and a highly available cluster on a machine that has none of them.
 * Can be run again at any time: existing parts stay as they are.
 */
async function main(): Promise<void> {
    new Command("npm start --").description(description).parse();
    const lab = Lab.open(devLab);
    checkMachine(lab);
    await stage("Toolchain", () => ensure(...toolchain));
    await stage("Lab", () => lab.up(defaultHosts, console.log));
    await npmRun("pulumi", ["stack", "select", "dev", "--create"]);
    await stage("Cluster", pulumiUp);
    await stage("Nodes become Ready", () =>
        npmRun("kubectl", ["wait", "--for=condition=Ready", "nodes", "--all", "--timeout=300s"]),
    );
    await npmRun("kubectl", ["get", "nodes", "-o", "wide"]);
    await stage("Pod network", () => npmRun("cli", ["verify", "--stack", "dev", "--wait", "120"]));
    console.log(whatNext);
}

function checkMachine(lab: Lab): void {
    const { problems, warnings } = preflight(new Machine(), {
        labFolder: lab.folder,
        labExists: existsSync(lab.folder),
        runningElsewhere: lab.runningElsewhere(),
        cacheFolder: cacheRoot(),
        toolchainExists: toolchain.every((name) => existsSync(piecePlaces(pieceNamed(name, pieces), pieces).finished)),
    });
    for (const warning of warnings) {
        console.error(`Warning: ${warning}`);
    }
    refuseMachine(problems);
}

async function stage(title: string, work: () => Promise<unknown>): Promise<void> {
    const started = Date.now();
    console.log(`\n== ${title}`);
    await work();
    console.log(`== ${title}: ${inWords((Date.now() - started) / 1000)}`);
}

/** Without a terminal, Pulumi prints hundreds of events. They go to a log, and the user sees the phases. */
async function pulumiUp(): Promise<void> {
    const args = ["up", "--yes", "--skip-preview"];
    if (process.stdin.isTTY && process.stdout.isTTY && process.env.TERM !== "dumb") {
        return npmRun("pulumi", args);
    }
    process.env.TERM = "dumb"; // the program then adds no rows for a table (components/pulumi/status.ts)
    const log = join(stateFolder(), "start.log");
    console.log(`Pulumi's full output is in ${log}`);
    if ((await runLogged(tsx, ["toolchain/pulumi.ts", ...args], log, phaseFilter())) !== 0) {
        throw failure(`pulumi up failed; see its messages above, and ${log}.`);
    }
}

/** Runs a script of the toolchain on this terminal, as `npm run` does. */
async function npmRun(command: "pulumi" | "kubectl" | "cli", args: string[]): Promise<void> {
    const child = spawn(tsx, [`toolchain/${command}.ts`, ...args], { cwd: projectFolder, stdio: "inherit" });
    const [status] = await once(child, "close");
    if (status !== 0) {
        throw failure(`${command === "cli" ? "npm run" : command} ${args[0]} failed; see its messages above.`);
    }
}

function failure(what: string): Error {
    return new Error(`${what} Fix the cause, then run ${asStarted("npm start")} again: it continues from here.`);
}

const whatNext = `
Your highly available cluster is up: three masters behind a load balancer, and a worker.

See what runs:
  ${asStarted("npm run kubectl -- get pods --all-namespaces")}

Grow to five masters:
  ${asStarted("npm run pulumi -- config set masterCount 5")}
  ${asStarted("npm run pulumi -- up")}

The API stays available while m1 is off:
  ${asStarted("npm run lab -- crash m1")}
  ${asStarted("npm run kubectl -- get nodes")}
  ${asStarted("npm run lab -- start m1")}

Remove the cluster:
  ${asStarted("npm run pulumi -- destroy --run-program")}
  ${asStarted("npm run lab -- down")}

Downloaded and built programs stay in ${cacheRoot()}.
`;

runMain(main);
