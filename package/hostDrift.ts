import { state } from "../components/hostReport/askHosts";
import { type Drift, driftOf } from "../components/hostReport/drift";
import type { HostStateInputs } from "../components/nodes/hostStates";
import { failedAtInWords } from "../components/ssh/failure";
import { HostRunner } from "../components/ssh/hostRunner";
import { lookWith } from "../components/ssh/hostScripts";
import { runOnHost } from "../components/ssh/runOnHosts";
import { reportTimeouts } from "../components/ssh/timeouts";

/** Shared by all hosts, because they may have one bastion. */
const runner = new HostRunner(reportTimeouts);

/** Finds what was changed by hand on a host. A host that gives no report is a difference, too. */
export async function driftOn(host: HostStateInputs): Promise<Drift> {
    const command = lookWith(state.script, state.scripts, `${host.settings}ALONE='yes'\n`);
    const outcome = await runOnHost({ ...host, ...command, report: state.report }, runner);
    return "failed" in outcome
        ? { undone: [], left: [`${failedAtInWords(outcome.failedAt)}: ${outcome.failed}`] }
        : driftOf(state.parse(outcome.stdout), host);
}
