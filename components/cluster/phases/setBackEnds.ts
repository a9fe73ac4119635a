import { forwardedNodes } from "../../../config/forwarding";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { joinWorkers } from "./joinWorkers";
import { prepareControlPlane } from "./prepareControlPlane";

/** Makes the nodes backends after they have joined: until then, a wrong address may be a node of another cluster. */
export function setBackEnds(run: Run): HostStep[] {
    const { masters, balancers } = run.of(prepareControlPlane);
    const backEnds = new Set([...forwardedNodes(run.plan), ...masters.map(({ config }) => config.name)]);
    const joins = run.of(joinWorkers).map(({ config }, join) => (backEnds.has(config.name) ? [join] : []));
    return balancers.setBackEnds(masters, joins.flat());
}
