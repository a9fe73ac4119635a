import { availableParallelism } from "node:os";
import { join } from "node:path";
import { type BuildTool, ensureTools } from "../toolchain/buildTools";
import { commandOnPath } from "../toolchain/commandOnPath";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { earlierBundles } from "../toolchain/kubernetes/bundle";
import { pieceFolder } from "../toolchain/locate";
import { projectFolder } from "../toolchain/projectState";
import { suitePiece } from "./conformance/suite";
import { longTest, longTests } from "./longTests";
import { filesOf, groups, parts as partsOfScenarios } from "./scenarios";
import { slowTests } from "./slowTests";
import { check, goModule, mocha, type Stage } from "./stages";
import { git } from "./support/git";
import { newestRelease, oldReleases } from "./support/lab/otherReleases";

/** A stage, and what must be installed or built before it runs. */
interface Part extends Stage {
    tools?: BuildTool[];
    pieces?: string[];
    needsRoot?: boolean;
}

const bin = (name: string) => join(projectFolder, "node_modules", ".bin", name);
const inParallel = (files: string) => ["--parallel", "--jobs=2", files];
const onAllCores = (args: string[]) => ["--parallel", `--jobs=${Math.min(availableParallelism(), 8)}`, ...args];
const stepTests = inParallel("test/steps/*.test.ts");
const quickTests = ["test/unit/**/*.test.ts", ...slowTests.map((files) => `--ignore=${files}`)];

const sshTools: BuildTool[] = ["sshd", "ssh-keygen", "ssh-agent"];
const aptTools: BuildTool[] = ["gpg", "dpkg-deb", "apt-ftparchive"];
const withEngine = { tools: sshTools, pieces: pulumiPieces, needsRoot: true };
const withSimulation = {
    tools: [...sshTools, "ip" as const],
    pieces: [...pulumiPieces, "bundle"],
    needsRoot: true,
};
const withLab = {
    tools: [...sshTools, ...aptTools, "curl" as const],
    pieces: [...pulumiPieces, "bundle", "lab-rootfs", "lab-rootfs@13", "kubernetes-e2e"],
    needsRoot: true,
};

/** These need only the npm packages. */
const staticChecks: Part[] = [
    check("lint", bin("biome"), ["ci", "--error-on-warnings", "."]),
    check("types", bin("tsc"), ["--noEmit"]),
];

const quick: Part[] = [...staticChecks, mocha("mocha", onAllCores(quickTests))];

/**
 * The guards of data and a real cluster come first, and our own tools last.
 * @param isFull whether to add the tests with the tag @long, and to interrupt the steps at all points
 */
function integrationStages(isFull: boolean): Part[] {
    // In parallel, mocha would fail for each file that has only such tests.
    const withoutLong = ["--grep=@long", "--invert", "--no-fail-zero"];
    const tests = (title: string, args: string[]) =>
        isFull ? mocha(title, args, { env: { STEP_POINTS: "all" } }) : mocha(title, [...args, ...withoutLong]);
    const withApiServer = { ...withEngine, pieces: [...pulumiPieces, "bundle"] };
    return [
        tests("slow", onAllCores(slowTests)),
        { ...onShellScripts("shellcheck", () => "shellcheck", ["--shell=bash"]), tools: ["git", "shellcheck"] },
        {
            ...onShellScripts("shfmt", () => join(pieceFolder("shfmt"), "bin", "shfmt"), [
                "-i",
                "2",
                "-ci",
                "-bn",
                "-d",
            ]),
            pieces: ["shfmt"],
        },
        // The whole file is a long test.
        ...(isFull ? [] : [{ ...tests("cluster", ["test/cluster/cluster.test.ts"]), ...withLab }]),
        tests("steps", stepTests),
        { ...tests("states", inParallel("test/states/*.test.ts")), ...withApiServer },
        { ...tests("stories", ["test/simulation/*.test.ts"]), ...withSimulation },
        { ...tests("mistakes", inParallel("test/mistakes/*.test.ts")), ...withEngine },
        { ...tests("plan", inParallel("test/plan/*.test.ts")), ...withEngine },
        {
            // Three jobs, because several files mostly wait for leases and timeouts.
            ...tests("programs", ["--parallel", "--jobs=3", "test/programs/*.test.ts"]),
            tools: ["age", "chattr", "ip", "nginx", "nginx-stream", "shellcheck", ...aptTools],
            pieces: [...pulumiPieces, "bundle"],
        },
        { ...tests("preview", inParallel("test/preview/*.test.ts")), ...withEngine },
        { ...tests("outside", ["test/outside/*.test.ts"]), ...withLab },
        { ...tests("lab", ["test/lab/*.test.ts"]), ...withLab },
        ...(isFull ? [{ ...goModule("command-plugin", "toolchain/command-plugin"), ...withEngine }] : []),
    ];
}

const integration = integrationStages(false);

const previousBundle = `bundle@${earlierBundles[0].version}`;

/** These pieces take long to build, so only the tests that use them wait for them. */
const furtherPieces: Record<string, string[]> = {
    adoptContainerd: ["containerd-1"],
    adoptOthers: [previousBundle],
    adoptTutorials: [previousBundle],
    applications: [previousBundle],
    realAddons: ["addons"],
    aptUpgrade: [previousBundle],
    cilium: ["cilium"],
    ciliumFromFlannel: ["cilium"],
    ciliumWithoutKubeProxy: [previousBundle, "cilium"],
    conformance: [suitePiece],
    crashingKubelet: [previousBundle],
    database: [previousBundle, "addons", "database", "traefik", "versitygw"],
    externalCa: [previousBundle],
    fromBucket: ["versitygw"],
    hosts: [previousBundle],
    leftAlone: [previousBundle, "traefik"],
    lifeAfterUpdate: [previousBundle],
    loadBalancersOnMasters: [previousBundle],
    maintenance: [previousBundle],
    maintenanceWithCommands: ["lab-rootfs-dnf"],
    mistakes: ["bundle@1.36.3"],
    oldVersions: oldReleases.map(({ kubernetes }) => `bundle@${kubernetes}`),
    platform: ["cloud-controller", "velero", "versitygw"],
    policyAgent: ["lab-vm", "policy-agent"],
    paused: [previousBundle],
    rhel: [previousBundle, "lab-rootfs-dnf"],
    rollBack: [previousBundle],
    newestVersion: [`bundle@${newestRelease.kubernetes}`],
    snapshots: ["versitygw"],
    snapshotsOfExternalEtcd: ["versitygw"],
    sudoRs: ["lab-rootfs@13", "sudo-rs"],
    threeMachines: [previousBundle, "traefik"],
    update: [previousBundle],
    upgrade: [previousBundle],
    upgradeExternalEtcd: [previousBundle],
    upgradeTakenBack: [previousBundle],
    virtualMachine: ["lab-vm"],
    virtualMaster: ["lab-vm"],
};

/** The stages of each test command. */
export const suites: Record<string, Part[]> = {
    quick,
    hosts: [mocha("steps", stepTests)],
    integration,
    full: integrationStages(true),
    all: [...quick, ...integration],
    long: longTests.map(onClusters),
};

/** These run only by name, because the scenarios include them. */
export const withinScenarios: Part[] = [...Object.values(partsOfScenarios).flat(), ...Object.keys(groups)].map(
    onClusters,
);

function onClusters(name: string): Part {
    const pieces = [...withLab.pieces, ...filesOf(name).flatMap((file) => furtherPieces[file] ?? [])];
    return { ...longTest(name), ...withLab, pieces };
}

/** Returns the stages of a suite that have these names, or all without names. */
export function select(suite: string, names: string[]): Part[] {
    const all = [...suites[suite], ...(suite === "long" ? withinScenarios : [])];
    const named = names.map((name) => {
        const part = all.find(({ title }) => title === name);
        if (!part) {
            throw new Error(`There are no tests called "${name}". Choose from: ${titlesOf(all)}`);
        }
        return part;
    });
    return names.length > 0 ? named : suites[suite];
}

export function titlesOf(parts: Stage[]): string {
    return parts.map(({ title }) => title).join(" ");
}

/** Programs that ordinary Linux machines have. The tests do not install them. */
const basicPrograms = ["bash", "curl", "flock", "git", "openssl", "ssh", "ssh-add", "ssh-agent", "ssh-keygen", "tar"];

/** Installs and builds what these stages need, and nothing else. */
export async function provideFor(parts: Part[]): Promise<void> {
    if (parts.every((part) => staticChecks.includes(part))) {
        return;
    }
    const forRoot = parts.filter(({ needsRoot }) => needsRoot);
    if (forRoot.length > 0 && process.getuid?.() !== 0) {
        throw new Error(`These tests start sshd or lab hosts, so run them as root (sudo): ${titlesOf(forRoot)}`);
    }
    ensureTools(parts.flatMap(({ tools = [] }) => tools));
    const missing = basicPrograms.filter((program) => !commandOnPath(program));
    if (missing.length > 0) {
        throw new Error(
            `The tests need Linux, with these programs: ${missing.join(", ")}. Install them, then run this again.`,
        );
    }
    await ensure(...new Set(parts.flatMap(({ pieces = [] }) => pieces)));
}

/** @param program called only when the stage runs, because the program may have to be built first */
function onShellScripts(title: string, program: () => string, args: string[]): Stage {
    return { title, run: () => check(title, program(), [...args, ...shellScripts()]).run() };
}

/** Shell scripts that are in git, or are new and not ignored. */
function shellScripts(): string[] {
    const args = [
        "ls-files",
        "--cached",
        "--others",
        "--exclude-standard",
        "--",
        "*.sh",
        "hosts",
        ":!*.pl",
        ":!*.template",
        ":!hosts/.shellcheckrc",
        ".ci/run",
    ];
    return git(...args).split("\n");
}
