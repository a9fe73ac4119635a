import { type HostReport, reportOf } from "../../components/hostReport/checkReport";
import { HostRunner } from "../../components/ssh/hostRunner";
import { libraryScripts, lookWith } from "../../components/ssh/hostScripts";
import { hostsAtOnce } from "../../components/ssh/loginLimits";
import { runOnHosts } from "../../components/ssh/runOnHosts";
import { reportTimeouts } from "../../components/ssh/timeouts";
import type { ClusterHosts } from "../stack/clusterHosts";
import { chosenPlaces, looksOf } from "./looks";

const scripts = [
    ...libraryScripts(),
    "check/check.sh",
    "check/network.sh",
    "check/registries.sh",
    "check/sources.sh",
    "check/listen.pl",
];
const report = /^(fact|red|yellow)\t/m;

/** Ends a check that hangs, and leaves time for its waits for other hosts and for downloads. */
const seconds = 300;

/**
 * Checks hosts, and changes nothing on them.
 * @param names only these hosts; empty: all
 * @throws Error if a name is not a host of the configuration
 */
export async function check(
    { plan, loginOf }: ClusterHosts,
    names: string[],
    say: (words: string) => void,
): Promise<HostReport[]> {
    const reports = new Map<string, HostReport>();
    const groups = groupsOf(chosenPlaces(plan, names));
    for (const [index, group] of groups.entries()) {
        if (groups.length > 1) {
            say(`Group ${index + 1} of ${groups.length} …`);
        }
        const looks = looksOf(plan, group);
        const outcomes = await runOnHosts(
            looks.map(({ name, settings }) => ({
                ...loginOf(name),
                ...lookWith("check/check.sh", scripts, settings),
                report,
            })),
            { runner: new HostRunner({ ...reportTimeouts, command: seconds }), say },
        );
        for (const [at, { name }] of looks.entries()) {
            reports.set(name, merged(reports.get(name), reportOf(name, outcomes[at])));
        }
    }
    return [...reports.values()];
}

/** Hosts that connect to each other must be checked at the same time. So each group has some workers and all other hosts. */
function groupsOf(hosts: { name: string; role: string }[]): string[][] {
    const workers = hosts.filter(({ role }) => role === "worker").map(({ name }) => name);
    const others = hosts.filter(({ role }) => role !== "worker").map(({ name }) => name);
    const size = Math.max(1, hostsAtOnce - others.length);
    return Array.from({ length: Math.ceil(workers.length / size) || 1 }, (_, index) => [
        ...others,
        ...workers.slice(index * size, (index + 1) * size),
    ]);
}

/** Adds the connections of a later group. A host that fails in one group counts as not checked. */
function merged(first: HostReport | undefined, later: HostReport): HostReport {
    if (!first || later.ahead === undefined) {
        return later;
    }
    const both = <Entry extends { host: string }>(known: Entry[], more: Entry[]): Entry[] => [
        ...known,
        ...more.filter(({ host }) => !known.some((one) => one.host === host)),
    ];
    return {
        ...first,
        unreached: both(first.unreached, later.unreached),
        roundTrips: both(first.roundTrips, later.roundTrips),
        lost: both(first.lost, later.lost),
    };
}
