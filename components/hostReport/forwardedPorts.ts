import { type Finding, red } from "./finding";
import { type HostAnswer, wordsOf } from "./hostAnswer";

/** A port of `forward` on one load balancer, with the names of the nodes that accept its connections. */
export interface PortStatus {
    port: number;
    active: string[];
    /** These are drained, or about to be. They get connections only if no other node does. */
    standby: string[];
}

export function portsOf(facts: HostAnswer["facts"]): PortStatus[] {
    const working = wordsOf(facts["port-backends"]).map((word) => word.split("/"));
    return wordsOf(facts.ports).map((port) => {
        const nodes = (state: string): string[] =>
            working.flatMap(([ofPort, name, ofNode]) => (ofPort === port && ofNode === state ? name : []));
        return { port: Number(port), active: nodes("active"), standby: nodes("standby") };
    });
}

export function portProblems(ports: PortStatus[] = []): Finding[] {
    return ports
        .filter(({ active, standby }) => active.length + standby.length === 0)
        .map(({ port }) =>
            red(
                `port ${port} has no working backend`,
                "create a Service with the nodePort that 'forward' names, and give it a ready pod; if it has one, allow TCP from this host to that port of the nodes",
            ),
        );
}
