import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "fflate";
import { pack } from "tar-stream";
import type { ClusterPlan } from "../../config/clusterPlan";
import { refuseNewerHost } from "../migrations/format";
import { scriptsOn } from "../pulumi/steps";

const folder = join(__dirname, "..", "..", "hosts");

/** Folder of the scripts on a host. */
export const scriptsFolder = "/usr/local/lib/kubeadm-ha";

/** Scripts that people or the program run on a host, without a resource. A worker's host may have been a master of another cluster. */
const onWorkers = ["accept-changes", "delete-retained", "missing-volumes", "reset", "undo-reset"];

const archives = new Map<string, Promise<string>>();

/**
 * The scripts of hosts/ as one line of text: tar, gzip, base64. The same scripts give the same line on every machine,
 * because times are fixed and the compressor does not depend on Node's zlib. So a plan shows no change if the scripts
 * are the same. Comments are removed, so that the hosts get less.
 * @param names paths below hosts/
 */
export function hostScripts(names: string[]): Promise<string> {
    const key = names.join();
    const archive = archives.get(key) ?? makeArchive(names);
    archives.set(key, archive);
    return archive;
}

// A minimal installation of the RHEL family has no tar, but dnf's Python.
const python = "cat >new.tgz && python3 -W ignore -m tarfile -e new.tgz new && rm new.tgz";
const extract = `if command -v tar >/dev/null; then tar -xzC new; else ${python}; fi`;

/** Shell command that unpacks the scripts in $s into the working folder. */
const unpackHere = `rm -rf new && mkdir new && echo "$s" | base64 -d | ${extract} && cp -rlf new/. . && rm -r new`;

/**
 * Shell command that unpacks the scripts, stdin's first line, into a folder on the host. It replaces each file
 * atomically, because another step may read the scripts at the same time.
 * @param around adds commands that run in the folder, under the same lock
 */
export function unpackInto(folder: string, around = (unpack: string): string => unpack): string {
    return `read -r s && mkdir -p ${folder} && (cd ${folder} && flock 9 && ${around(unpackHere)}) 9<${folder}`;
}

/** Shell command that runs a step with the scripts that the host has. */
export function runStep(step: string): string {
    return `${scriptsFolder}/step ${step}`;
}

/**
 * Shell commands that install the scripts, stdin's next line. The former ones may be protected (hosts/migrations/older-releases.sh).
 * keepalived runs one of them as the user nobody.
 */
export const installScripts: string = installScriptsAnd("rm -f ./*.sha256");

/** @param last updates the notes of which archives are installed (storedScripts.ts). It runs in the folder, under its lock */
export function installScriptsAnd(last: string): string {
    return unpackInto(
        scriptsFolder,
        (unpack) => `${refuseNewerHost} && { chattr -R -ai . 2>/dev/null; ${unpack}; } && chmod -R a+rX . && ${last}`,
    );
}

/** Shell commands that unpack the scripts, stdin's first line, into the temporary folder $d. It is in memory if possible, because the disk may be full or read-only. */
const unpackTemporarily = [
    'd=; clean() { rm -rf "$d"; }; trap clean EXIT',
    `into() { clean; d=$(mktemp -d "$@") && (cd "$d" && ${unpackHere}); }`,
    "read -r s",
    "{ into -p /run || into -p /dev/shm; } 2>/dev/null || into || exit",
].join("; ");

/**
 * Shell command that runs a step with the scripts in stdin's first line. The installed ones stay: the host's services need those that
 * the last `pulumi up` has set them up for.
 */
export function unpackAndRun(step: string): string {
    return `sh -c '${unpackTemporarily}; ${refuseNewerHost} && STEP_INSTALLED=${scriptsFolder} bash "$d"/step ${step}'`;
}

/** Shell command that runs stdin's first line, and then a step. The error of a `remote.Command` shows its whole command. */
export function runAfterFirstLine(step: string): string {
    return `sh -c 'read -r c && eval "$c" && exec ${runStep(step)}'`;
}

/**
 * Command and stdin that run a script which changes nothing. The scripts are in a temporary folder on the host while it
 * runs, and so are its temporary files.
 * @param scripts the script and its libraries
 * @param input stdin of the script
 */
export function lookWith(
    script: string,
    scripts: string[],
    input: string,
): { command: string; stdin: Promise<string> } {
    const commands = [
        unpackTemporarily,
        "echo", // a startup file of the login shell may have printed half a line
        `TMPDIR=$d bash "$d/${script}"`,
    ];
    return {
        command: `sh -c '${commands.join("; ")}'`,
        stdin: hostScripts(scripts).then((archive) => `${archive}\n${input}`),
    };
}

/** Paths of all scripts, below hosts/. */
export function allScripts(): string[] {
    const paths = ["lib", "migrations", "steps"].flatMap((part) =>
        readdirSync(join(folder, part), { recursive: true, encoding: "utf8" }).map((path) => `${part}/${path}`),
    );
    return [
        "step",
        "health-check",
        "check-load-balancer",
        "go-back",
        "shutdown",
        ...paths.filter((path) => path.endsWith(".sh")).sort(),
    ];
}

/** Paths of the libraries that the steps share. */
export function libraryScripts(): string[] {
    return allScripts().filter((path) => path.startsWith("lib/"));
}

const scriptsOfWorkers = new Map<string, string[]>();

/**
 * Paths of the scripts that a worker needs. There may be thousands of workers, and each gets them in every change.
 */
export function workerScripts(packages: ClusterPlan["packages"]["source"]): string[] {
    const scripts = scriptsOfWorkers.get(packages) ?? findWorkerScripts(packages);
    scriptsOfWorkers.set(packages, scripts);
    return scripts;
}

function findWorkerScripts(packages: ClusterPlan["packages"]["source"]): string[] {
    const source = `lib/packages/kubernetes-${packages === "bundle" ? "bundle" : "repositories"}.sh`;
    const steps = [...onWorkers, ...scriptsOn("worker")].map((step) => `steps/${step}.sh`);
    return withLibraries([
        "step",
        "shutdown",
        source,
        ...steps,
        ...allScripts().filter((path) => path.startsWith("migrations/")),
    ]);
}

/** Adds the libraries that these scripts always read. Indented lines are skipped: they are conditional. */
export function withLibraries(names: string[]): string[] {
    const scripts = new Set<string>();
    const add = (script: string) => {
        if (!scripts.has(script)) {
            scripts.add(script);
            const text = readFileSync(join(folder, script), "utf8");
            for (const [, library] of text.matchAll(/^\. "\$STEP_LIB\/([a-z0-9/$_-]+\.sh)"$/gm)) {
                // Only the host knows which one it has.
                for (const manager of ["apt", "dnf"]) {
                    add(`lib/${library.replace("$package_manager", manager)}`);
                }
            }
        }
    };
    names.forEach(add);
    return [...scripts].sort();
}

async function makeArchive(names: string[]): Promise<string> {
    const tar = pack();
    for (const name of names) {
        tar.entry(
            { name, mode: 0o755, mtime: new Date(0), uid: 0, gid: 0 },
            withoutComments(readFileSync(join(folder, name), "utf8")),
        );
    }
    tar.finalize();
    return Buffer.from(gzipSync(await buffer(tar), { level: 7, mtime: 0 })).toString("base64");
}

/** Removes comments, but not the line that names the interpreter. A # before a quote may be a part of a string. */
export function withoutComments(script: string): string {
    return script.replace(/^ *#(?!!).*\n/gm, "").replace(/ +# [^"\n]*$/gm, "");
}
