import type { FailedAt } from "../ssh/failure";
import type { TimedOutcome } from "../ssh/runOnHosts";
import type { Finding } from "./finding";

/** The result of the check on one host (hosts/check/check.sh). */
export interface HostReport {
    name: string;
    findings: Finding[];
    /** By key: system, size, cluster-id, machine-id, product-uuid, firewall, fsync, api-server, balanced-to, and those of hosts/lib/system/needs.sh. */
    facts: Record<string, string>;
    /** Ports on which a program already listens: "6443/tcp". */
    taken: string[];
    /** Ports of other hosts that this host does not reach. */
    unreached: { port: string; host: string }[];
    /** Round-trip times to other hosts. */
    roundTrips: { host: string; milliseconds: number }[];
    /** Hosts that packets of this size do not reach. */
    lost: { host: string; bytes: number }[];
    /** Seconds by which its clock is ahead of this machine's. Undefined if the check has not come to its end. */
    ahead?: number;
    /** Where the check has failed, if it has. */
    failedAt?: FailedAt;
}

const advice: Record<FailedAt, string> = {
    connection: "check its address and port, and that it runs",
    bastion: "check the login and the host key of its bastion",
    "host-key": "check its address and its host key",
    login: "check its user, key and sudo; if the login is only slow, look at its load",
    command: "SSH accepts the login: correct this error on the host, then run this again",
};

export function reportOf(name: string, outcome: TimedOutcome): HostReport {
    const report: HostReport = { name, findings: [], facts: {}, taken: [], unreached: [], roundTrips: [], lost: [] };
    if ("failed" in outcome) {
        const { failed, failedAt, partial } = outcome;
        const { ahead: _, findings, ...begun } = reportOf(name, { stdout: partial ?? "", ended: 0 });
        const words = `could not be checked${partial ? " to the end" : ""}: ${failed}`;
        return { ...begun, findings: [...findings, { level: "red", words, advice: advice[failedAt] }], failedAt };
    }
    for (const line of outcome.stdout.split("\n")) {
        const [kind, one, other = ""] = line.split("\t");
        switch (kind) {
            case "red":
            case "yellow":
                report.findings.push({ level: kind, words: one, advice: other });
                break;
            case "fact":
                report.facts[one] = other;
                break;
            case "taken":
                report.taken.push(one);
                break;
            case "unreached":
                report.unreached.push({ port: one, host: other });
                break;
            case "round-trip":
                report.roundTrips.push({ host: one, milliseconds: Number(other) });
                break;
            case "lost":
                report.lost.push({ host: one, bytes: Number(other) });
                break;
            case "time":
                report.ahead = Number(one) - outcome.ended / 1000;
        }
    }
    return report;
}
