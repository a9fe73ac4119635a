import { createHash } from "node:crypto";
import { installScripts, installScriptsAnd, scriptsFolder } from "./hostScripts";

/** Has the newest archive of each first step. A reset keeps them: the step may run again with the stdin of the state. */
const archives = "/var/cache/kubeadm-ha/scripts";

/** A first step that finds its scripts on the host. So its stdin, which the state has twice, needs only their digest. */
export interface StoredScripts {
    /** Stores the archive. Nothing uses it before the step does. */
    store: { command: string; stdin: string };
    /** Of the step. */
    stdin: string;
}

/**
 * Takes the archive out of a first step's stdin.
 * @param step the name of its script
 */
export function withStoredScripts(stdin: string, step: string): StoredScripts {
    const begin = stdin.indexOf(`${installScripts}\n`);
    const [forSudo, rest] = [stdin.slice(0, begin), stdin.slice(begin + installScripts.length + 1)];
    const archive = rest.slice(0, rest.indexOf("\n") + 1);
    const digest = createHash("sha256").update(archive).digest("hex");
    return {
        store: {
            command: `sh -c 'umask 022 && mkdir -p ${archives} && cat >${archives}/${step}'`,
            stdin: forSudo + archive,
        },
        stdin: `${forSudo}${installStored(step, digest)}\n${rest.slice(archive.length)}`,
    };
}

/** Anybody may clear /var/cache. Then the installed scripts will do, if they came from the same archive. */
function installStored(step: string, digest: string): string {
    const [archive, note] = [`${archives}/${step}`, `${step}.sha256`];
    const advice =
        "If it was reinstalled, set lost: true, run pulumi up, remove lost: true, and run it again. Otherwise run pulumi up without --replace.";
    return [
        `d=${digest}`,
        `if [ "$(sha256sum 2>/dev/null <${archive})" = "$d  -" ]`,
        `then { ${installScriptsAnd(`echo $d >${note}`)}; } <${archive}`,
        `else grep -qsx $d ${scriptsFolder}/${note} || { echo "This host lacks the scripts of kubeadm-ha. ${advice}" >&2; exit 1; }`,
        "fi",
    ].join("; ");
}
