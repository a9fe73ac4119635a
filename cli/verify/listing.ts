import { wordsOf } from "../../components/hostReport/hostAnswer";

/** The objects of a run, as the cluster has them (hosts/verify/objects.sh). */
export interface Listing {
    pods: TestPod[];
    /** Addresses by the name of a Service. */
    services: Record<string, string[]>;
}

export interface TestPod {
    node: string;
    uid: string;
    /** Empty if the pod has no network yet. */
    addresses: string[];
    hostAddress: string;
    /** Why it does not start, in kubelet's words. */
    obstacle?: string;
}

export function listingOf(stdout: string): Listing {
    const lines = stdout.split("\n").map((line) => line.split("\t"));
    const of = (kind: string): string[][] => lines.filter(([first]) => first === kind).map((line) => line.slice(1));
    const warnings = new Map(of("event").map(([pod, message]) => [pod, message]));
    return {
        pods: of("pod").map(([name, node, uid, addresses, hostAddress, refusal]) => {
            const obstacle = refusal || warnings.get(name);
            return {
                node,
                uid,
                addresses: refusal ? [] : wordsOf(addresses),
                hostAddress,
                ...(obstacle && { obstacle: obstacle.slice(1, -1).replaceAll('\\"', '"') }),
            };
        }),
        services: Object.fromEntries(of("service").map(([name, addresses]) => [name, wordsOf(addresses)])),
    };
}
