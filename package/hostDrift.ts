import { state, timeouts } from "../components/hostReport/askHosts";
import { type Drift, driftOf } from "../components/hostReport/drift";
import type { HostStateInputs } from "../components/nodes/hostStates";
import { HostRunner } from "../components/ssh/hostRunner";
import { lookWith } from "../components/ssh/hostScripts";
import { runOnHost } from "../components/ssh/runOnHosts";

/** Shared by all hosts, because they may have one bastion. */
const runner = new HostRunner(timeouts);

/** Finds what was changed by hand on a host. A host that does not answer is a difference, too. */
export async function driftOn(host: HostStateInputs): Promise<Drift> {
    const command = lookWith(state.script, state.scripts, `${host.settings}ALONE='yes'\n`);
    const outcome = await runOnHost({ ...host, ...command }, runner);
    return "failed" in outcome
        ? { undone: [], left: [`does not answer: ${outcome.failed}`] }
        : driftOf(state.parse(outcome.stdout), host);
}
