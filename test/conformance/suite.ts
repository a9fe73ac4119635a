import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kubectlPath, pieceFolder } from "../../toolchain/locate";
import { importImages } from "../support/lab/addonImages";
import type { LabCluster } from "../support/lab/labCluster";

/** One run of a case of Kubernetes' end-to-end suite. */
export interface Attempt {
    name: string;
    seconds: number;
    /** Undefined if the case has passed. */
    failure?: string;
}

/** The fields that we read of Ginkgo's SpecReport (github.com/onsi/ginkgo/v2/types). */
interface SpecReport {
    ContainerHierarchyTexts: string[] | null;
    LeafNodeText: string;
    State: string;
    /** Nanoseconds. */
    RunTime: number;
    Failure?: { Message: string };
}

export const suitePiece = "kubernetes-conformance";

const program = () => join(pieceFolder(suitePiece), "e2e.test");

/** Returns the names of the conformance cases. */
export function listCases(): string[] {
    const lines = execFileSync(program(), ["--list-tests"], { encoding: "utf8", maxBuffer: 1 << 26 }).split("\n");
    return lines.filter((line) => line.includes("[Conformance]")).map((line) => line.replace(/^\s*\S+:\d+: /, ""));
}

/** Gives nodes the images that the cases start. One case runs etcd, whose image only masters have. */
export async function provideImages({ lab }: LabCluster, nodes: string[], version: string): Promise<void> {
    for (const node of nodes) {
        await importImages(lab, node, join(pieceFolder(suitePiece), "images"), []);
        await lab.ssh(
            node,
            `ctr --namespace k8s.io images import --local /media/kubeadm-ha/${version}/images/master.tar`,
        );
    }
}

/** Runs these cases one after another. After a signal, it returns only those that had passed. */
export async function runCases(names: string[], kubeconfig: string, signal?: AbortSignal): Promise<Attempt[]> {
    const folder = mkdtempSync(join(tmpdir(), "conformance-"));
    const report = join(folder, "report.json");
    try {
        const suite = spawn(
            program(),
            [
                ...["--provider=skeleton", `--kubeconfig=${kubeconfig}`, `--kubectl-path=${kubectlPath()}`],
                ...["--ginkgo.no-color", `--ginkgo.json-report=${report}`],
                ...names.map((name) => `--ginkgo.focus=${name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}$`),
            ],
            // Its own session keeps the terminal's Ctrl-C away: after a second signal, Ginkgo writes no report.
            { cwd: folder, env: { ...process.env, HOME: folder }, stdio: ["ignore", "pipe", "pipe"], detached: true },
        );
        let output = "";
        for (const stream of [suite.stdout, suite.stderr]) {
            stream.setEncoding("utf8").on("data", (words) => {
                output = (output + words).slice(-4000);
            });
        }
        const interrupt = () => suite.kill("SIGINT");
        signal?.addEventListener("abort", interrupt);
        await once(suite, "close").finally(() => signal?.removeEventListener("abort", interrupt));
        const specs = existsSync(report) ? JSON.parse(readFileSync(report, "utf8"))[0].SpecReports : [];
        return attemptsOf(names, specs, output).filter(({ failure }) => !(failure && signal?.aborted));
    } finally {
        rmSync(folder, { recursive: true, force: true });
    }
}

/** A case that the suite has skipped, or has not reached, has not passed. */
export function attemptsOf(names: string[], specs: SpecReport[], output: string): Attempt[] {
    const nameOf = (spec: SpecReport) => [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText].join(" ");
    const byName = new Map(specs.map((spec) => [nameOf(spec), spec]));
    return names.map((name) => {
        const spec = byName.get(name);
        const seconds = Math.round((spec?.RunTime ?? 0) / 1e9);
        if (spec?.State === "passed") {
            return { name, seconds };
        }
        return { name, seconds, failure: spec?.Failure?.Message ?? `It did not run. The suite ended with:\n${output}` };
    });
}
