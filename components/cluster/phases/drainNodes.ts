import { forwardedNodes } from "../../../config/forwarding";
import type { Run } from "../run";
import { joinWorkers } from "./joinWorkers";
import { setBackEnds } from "./setBackEnds";

/** Drains the nodes with `drained: true`. A backend of `forward` is drained after the load balancers know that. */
export function drainNodes(run: Run): void {
    const forwarded = forwardedNodes(run.plan);
    const balanced = run.of(setBackEnds);
    run.of(joinWorkers).map((node, join) =>
        node.drainIfConfigured([join, ...(forwarded.has(node.config.name) ? balanced : [])]),
    );
}
