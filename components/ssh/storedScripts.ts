import { createHash } from "node:crypto";
import { installScripts, installScriptsAnd, scriptsFolder } from "./hostScripts";

/** Has the newest archives of each first step. A reset keeps them: the step may run again with the stdin of its state. */
const archives = "/var/cache/kubeadm-ha/scripts";

/** That state may be an older one, or another stack may have sent its scripts since. */
const keptArchives = 5;

/** With this environment variable, a run sends the scripts also for the steps that have not changed. */
export const sendAgain = "KUBEADM_HA_SEND_SCRIPTS";

/** A first step that finds its scripts on the host. So its stdin, which the state has twice, needs only their digest. */
export interface StoredScripts {
    /** Stores the archive. Nothing uses it before the step does. It prints `firstLine` as soon as it runs. */
    store: { command: string; stdin: string; firstLine: string };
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
    const firstLine = "stores the scripts";
    const store = [
        `echo ${firstLine} && umask 022 && mkdir -p ${archives} && cd ${archives}`,
        'trap "rm -f .$$" EXIT && cat >.$$',
        `[ "$(sha256sum <.$$)" = "${digest}  -" ] && mv -f .$$ ${step}-${digest}`,
        `ls -t ${step}-* | tail -n +${keptArchives + 1} | xargs rm -f`,
    ];
    return {
        store: { command: `sh -c '${store.join(" && ")}'`, stdin: forSudo + archive, firstLine },
        stdin: `${forSudo}${installStored(step, digest)}\n${rest.slice(archive.length)}`,
    };
}

/** Anybody may clear /var/cache. Then the installed scripts will do, if they came from the same archive. */
function installStored(step: string, digest: string): string {
    const [archive, note] = [`${archives}/${step}-$d`, `${step}.sha256`];
    const refusal = `This host lacks the scripts of this step. Run the same command again with ${sendAgain}=true in its environment.`;
    return [
        `d=${digest}`,
        `if [ "$(sha256sum 2>/dev/null <${archive})" = "$d  -" ]`,
        `then { ${installScriptsAnd(`echo $d >${note}`)}; } <${archive}`,
        `else grep -qsx $d ${scriptsFolder}/${note} || { echo "${refusal}" >&2; exit 1; }`,
        "fi",
    ].join("; ");
}
