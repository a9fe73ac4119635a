import { type Failure, seemsToRun } from "../../components/ssh/failure";
import type { Outcome } from "../hostSteps";
import type { ClusterInState } from "../stack/clusterInState";

/** State of a master's etcd member, as the step `survey` reports it. */
export interface Member {
    /**
     * healthy: it answers, and there is a quorum · no-quorum: it answers, but there is no quorum · silent: it does not
     * answer · none: the host has no member · external: etcd does not run on the masters
     */
    etcd: "healthy" | "no-quorum" | "silent" | "none" | "external";
    /** Number of members; 0 if it is not healthy. */
    members: number;
    /** Raft index of the last entry that it knows to be committed; 0 if it does not answer. */
    index: number;
}

/** The report of a host, the reason why it cannot be reached, or why one that may run has given no report. */
export type Told = Member | { unreachable: string } | Failure;

/** The step that asks a host. */
export const surveyStep = { step: "survey", report: /^etcd=/m };

/** The state of a cluster before its recovery. */
export interface Survey {
    cluster: string;
    /** By master name. */
    masters: Map<string, Told>;
    /** API servers that answer requests of the hosts for /readyz, as host:port. */
    ready: string[];
}

/** Combines the reports of the step `survey` on each master and on the load balancer's host. */
export function surveyOf(cluster: ClusterInState, outcomes: Map<string, Outcome>): Survey {
    const ready = [...outcomes.values()].flatMap((outcome) =>
        "stdout" in outcome ? pairsOf(outcome.stdout).filter(([key]) => key === "ready") : [],
    );
    return {
        cluster: cluster.name,
        masters: new Map(cluster.masters.map(({ name }) => [name, toldBy(outcomes.get(name) as Outcome)])),
        ready: [...new Set(ready.map(([, address]) => address))].sort(),
    };
}

function toldBy(outcome: Outcome): Told {
    if ("failed" in outcome) {
        return seemsToRun(outcome.failedAt) ? outcome : { unreachable: outcome.failed };
    }
    const values = new Map(pairsOf(outcome.stdout));
    return {
        etcd: values.get("etcd") as Member["etcd"],
        members: Number(values.get("members") ?? 0),
        index: Number(values.get("index") ?? 0),
    };
}

/** Lines of "key=value". */
function pairsOf(stdout: string): [string, string][] {
    return stdout.split("\n").map((line) => line.split("=", 2) as [string, string]);
}
