import { type Family, familyOf } from "../../config/schema/families";
import { hostAndPortOf } from "../../config/schema/formats";
import type { TestPod } from "./listing";
import { port } from "./objects";

/** What a pod tries to reach. "policy" succeeds if it does not. */
export interface Probe {
    kind: "pod" | "service" | "dns" | "api" | "policy";
    family: Family;
    /** Node of the other pod. */
    peer?: string;
}

export interface ProbeResult extends Probe {
    /** "own": only the pod itself answers through the Service. "small": only small packets pass. */
    result: "ok" | "failed" | "own" | "small";
    /** Why it has failed. */
    reason?: string;
    /** Bytes of the largest packet that passes, and of one of the full size. */
    largest?: number;
    full?: number;
}

export interface PlannedProbe extends Probe {
    /** For hosts/verify/pod.sh. */
    line: string;
    /** The address and the port of a TCP server that it connects to, if that is always the same. */
    target?: [string, number];
}

export interface Targets {
    /** Addresses of the run's Service, and of the Service "kubernetes". */
    service: string[];
    apiServer: string[];
    /** DNS name of the run's Service. */
    name: string;
    /** Seconds for which a probe is repeated. */
    patience: number;
    dnsPatience: number;
}

/** Each pod tries the next ones in a ring. With two, the failed paths meet at the faulty node. */
const peers = 2;

/** Returns the probes of each pod, in the order of the pods. */
export function probesOf(pods: TestPod[], targets: Targets): PlannedProbe[][] {
    return pods.map((pod, index) => {
        const others = Array.from(
            { length: Math.min(peers, pods.length - 1) },
            (_, step) => pods[(index + step + 1) % pods.length],
        );
        return targets.service.flatMap((service) => probesInFamily(pod, others, service, targets));
    });
}

function probesInFamily(pod: TestPod, others: TestPod[], service: string, targets: Targets): PlannedProbe[] {
    const family = familyOf(service);
    const inFamily = (addresses: string[]): string[] => addresses.filter((address) => familyOf(address) === family);
    const probe = (kind: Probe["kind"], ...words: string[]): PlannedProbe => {
        const seconds = kind === "dns" ? targets.dnsPatience : targets.patience;
        return { kind, family, line: [kind, family, seconds, ...words].join(" ") };
    };
    return [
        ...others.flatMap(({ node, addresses }) =>
            inFamily(addresses).map(
                (address): PlannedProbe => ({ ...probe("pod", address, node), peer: node, target: [address, port] }),
            ),
        ),
        probe("service", service, ...(others.length > 0 ? [pod.node] : [])),
        probe("dns", targets.name, service),
        ...inFamily(targets.apiServer).map(
            (address): PlannedProbe => ({ ...probe("api", hostAndPortOf(address, 443)), target: [address, 443] }),
        ),
    ];
}

/** Reads what hosts/verify/pod.sh has printed. */
export function resultsOf(probes: PlannedProbe[], stdout: string): ProbeResult[] {
    const lines = stdout.split("\n").map((line) => line.split("\t"));
    return probes.map(({ line: _, target: __, ...probe }, index): ProbeResult => {
        const [, result, one, other] = lines.find(([number]) => number === String(index)) ?? [];
        if (result === "small") {
            return { ...probe, result, largest: Number(one), full: Number(other) };
        }
        return result === "ok" || result === "own"
            ? { ...probe, result }
            : { ...probe, result: "failed", reason: one ?? "the probe did not run" };
    });
}
