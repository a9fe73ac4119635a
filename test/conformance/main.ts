import { createHash } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { ensure, pulumiPieces } from "../../toolchain/ensure";
import { newestVersion } from "../../toolchain/kubernetes/releases";
import { projectFolder, stateFolder } from "../../toolchain/projectState";
import { runMain } from "../../toolchain/runMain";
import { productCode } from "../productCode";
import { git } from "../support/git";
import { LabCluster } from "../support/lab/labCluster";
import { Attempts } from "./attempts";
import { labLimitOf } from "./labLimits";
import { outcomeOf, recordRun } from "./record";
import { type Runner, runAlone, runOnce } from "./schedule";
import { listCases, provideImages, runCases, suitePiece } from "./suite";

const masters = ["m1", "m2", "m3"];
const workers = ["w1", "w2"];
const { kubernetes } = newestVersion;

const program = new Command("npm run test:conformance --")
    .description(`Runs Kubernetes' conformance cases on a cluster in the lab.

Ctrl-C stops it and removes the cluster. The next run continues with the cases that have not passed.`)
    .option("--only <regex>", "only the cases whose name matches", "")
    .option("--again", "forgets the earlier results")
    .option("--list", "names the cases that are left, and runs none");

async function main(): Promise<number> {
    const options = program.parse().opts();
    const only = new RegExp(options.only);
    await ensure(...pulumiPieces, "bundle", "lab-rootfs", suitePiece);
    const file = join(stateFolder(), "conformance.jsonl");
    if (options.again && !options.list) {
        rmSync(file, { force: true });
    }
    const attempts = new Attempts(file, codeUnderTest());
    const commit = git("rev-parse", "--short", "HEAD");
    const all = listCases();
    const chosen = all.filter((name) => only.test(name));
    if (chosen.length === 0) {
        throw new Error(`No conformance case matches "${options.only}". --list names them.`);
    }
    // A known limit is tried once, so that the record shows when it no longer holds.
    const isLeft = (name: string) => !attempts.passed(name) && !(labLimitOf(name) && attempts.of(name).length > 0);
    if (options.list) {
        console.log((options.again ? chosen : chosen.filter(isLeft)).join("\n"));
        return 0;
    }
    if (chosen.some(isLeft)) {
        await onCluster(attempts, chosen, async (runner) => {
            await runOnce(
                chosen.filter((name) => attempts.of(name).length === 0),
                runner,
            );
            await runAlone(chosen.filter(isLeft), runner);
            if (!runner.signal?.aborted && all.every((name) => attempts.of(name).length > 0)) {
                const date = new Date().toISOString().slice(0, 10);
                recordRun({ commit, date, kubernetes, ...outcomeOf(all, attempts) });
            }
        });
    }
    return report(chosen, attempts);
}

/** Returns a digest of the files that the results are about. */
function codeUnderTest(): string {
    const digest = createHash("sha256");
    for (const path of git("ls-files", "--", ...productCode, "Pulumi.dev.yaml", "toolchain/kubernetes").split("\n")) {
        digest.update(readFileSync(join(projectFolder, path)));
    }
    return digest.digest("hex").slice(0, 12);
}

/** Creates a cluster for the work, and removes it afterwards. */
async function onCluster(attempts: Attempts, chosen: string[], work: (runner: Runner) => Promise<void>): Promise<void> {
    const stop = new AbortController();
    for (const signal of ["SIGINT", "SIGTERM"]) {
        process.on(signal, () => stop.abort());
    }
    const { signal } = stop;
    const cluster = new LabCluster("conformance");
    try {
        console.log(`Creating a cluster with ${masters.length} masters and ${workers.length} workers`);
        await cluster.lab.up(["lb", ...masters, ...workers]);
        cluster.stack.configure({ cluster: cluster.config(masters, workers) });
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, workers);
        await provideImages(cluster, [...masters, ...workers], kubernetes);
        const kubeconfig = cluster.kubeconfigFile();
        await work({
            signal,
            run: (names) => runCases(names, kubeconfig, signal),
            heard: (attempt) => {
                attempts.add(attempt);
                const passed = chosen.filter((name) => attempts.passed(name)).length;
                const verdict = attempt.failure ? "FAILED" : "passed";
                console.log(`[${passed}/${chosen.length}] ${verdict} after ${attempt.seconds} s: ${attempt.name}`);
            },
        });
    } finally {
        await cluster.remove();
    }
}

/** Prints the cases that have not passed. Returns the exit status. */
function report(names: string[], attempts: Attempts): number {
    const notPassed = names.filter((name) => !attempts.passed(name));
    const tried = notPassed.filter((name) => attempts.of(name).length > 0);
    const failed = tried.filter((name) => !labLimitOf(name));
    for (const name of tried) {
        const limit = labLimitOf(name);
        const words = limit ? `Skipped, a limit of the lab: ${limit}` : attempts.of(name).at(-1)?.failure;
        console.log(`\n${name}\n  ${words?.slice(0, 1000)}`);
    }
    const left = notPassed.length - tried.length;
    if (left > 0) {
        console.log(`\n${left} cases have not run yet. Run the command again to continue.`);
    }
    const skipped = notPassed.length - failed.length;
    console.log(`\n${names.length - notPassed.length} passed, ${failed.length} failed, ${skipped} skipped`);
    return failed.length + left === 0 ? 0 : 1;
}

runMain(main);
