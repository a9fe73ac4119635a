import { shellSettings } from "../../components/hostFiles/hostSettings";
import { clusterScripts } from "../../components/hostReport/askHosts";
import { HostRunner } from "../../components/ssh/hostRunner";
import { lookWith } from "../../components/ssh/hostScripts";
import { runOnHosts } from "../../components/ssh/runOnHosts";
import { reportTimeouts } from "../../components/ssh/timeouts";
import type { Outcome } from "../hostSteps";
import type { ClusterHosts } from "../stack/clusterHosts";

const ownTools = "lib/core/own-tools.sh";

/** The scripts in hosts/verify, with the files that they read. */
const files = {
    objects: ["verify/objects.sh", "verify/objects.template", "lib/node/manifests.sh", ownTools, ...clusterScripts],
    pod: ["verify/pod.sh", "verify/listen.pl", "verify/probe.pl", ownTools],
};

export interface Job {
    host: string;
    /** Shell variables. */
    settings: Record<string, string>;
}

/**
 * Runs a script on hosts, and returns the outcomes in the same order.
 * @param seconds that it may take beyond what any command may
 */
export type RunScript = (script: keyof typeof files, jobs: Job[], seconds: number) => Promise<Outcome[]>;

export function overSsh(loginOf: ClusterHosts["loginOf"]): RunScript {
    return (script, jobs, seconds) =>
        runOnHosts(
            jobs.map(({ host, settings }) => ({
                ...loginOf(host),
                ...lookWith(`verify/${script}.sh`, files[script], shellSettings(settings)),
            })),
            { runner: new HostRunner({ ...reportTimeouts, command: reportTimeouts.command + seconds }) },
        );
}
