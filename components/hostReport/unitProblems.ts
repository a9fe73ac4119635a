import { adviceOn, runRepair } from "./advice";
import type { ClusterStatus, HostStatus } from "./clusterStatus";
import { type Advice, type Finding, red, yellow } from "./finding";
import { hasInvalidCertificate, mayStart, restoresObstacle } from "./repairs";

/** The services that do not run, each with its cause if the host knows it. */
export function stoppedUnits(host: HostStatus, status: ClusterStatus): Finding[] {
    return host.stoppedUnits.map((unit) => {
        const cause = unit === "kubelet" ? kubeletCause(host, status) : undefined;
        if (cause) {
            return red(`kubelet does not run: ${cause.words}`, cause.advice);
        }
        const repair = runRepair(status, host.name);
        return host.failingUnits?.includes(unit)
            ? red(`${unit} does not run: it ends after each start`, mayStart(host, unit) ? repair : journalOf(unit))
            : red(`${unit} does not run`, repair);
    });
}

/** The services that run at this moment, but not for long. */
export function restartingUnits(host: HostStatus, status: ClusterStatus): Finding[] {
    return (host.restartingUnits ?? []).map((unit) => {
        const cause = unit === "kubelet" ? kubeletCause(host, status) : undefined;
        return cause
            ? red(`kubelet keeps restarting: ${cause.words}`, cause.advice)
            : yellow(`${unit} keeps restarting`, `${journalOf(unit)}; if that is fixed, run this again in a minute`);
    });
}

/** Unless it is named as the cause of a stopped kubelet, or among the problems of a pause. */
export function kubeletCertificateProblems(host: HostStatus, status: ClusterStatus): Finding[] {
    const { kubeletCertificate, paused, stoppedUnits, restartingUnits = [] } = host;
    const isCause = hasInvalidCertificate(host) && [...stoppedUnits, ...restartingUnits].includes("kubelet");
    if (!kubeletCertificate || kubeletCertificate.state === "valid" || paused || (isCause && !host.kubeletObstacle)) {
        return [];
    }
    const level = hasInvalidCertificate(host) ? red : yellow;
    return [level(`its kubelet's client certificate ${validityOf(host)}`, adviceOn.kubeletCertificate(host, status))];
}

function kubeletCause(host: HostStatus, status: ClusterStatus): { words: string; advice: Advice } | undefined {
    const ofCertificate = hasInvalidCertificate(host)
        ? { words: `its client certificate ${validityOf(host)}`, advice: adviceOn.kubeletCertificate(host, status) }
        : undefined;
    const { kubeletObstacle: obstacle } = host;
    return obstacle && restoresObstacle(host)
        ? { ...obstacle, advice: runRepair(status, host.name) }
        : (obstacle ?? ofCertificate);
}

function validityOf({ kubeletCertificate }: HostStatus): string {
    const { state, end } = kubeletCertificate ?? {};
    return end ? `${state === "expired" ? "has expired" : "expires"} on ${end.slice(0, 10)}` : "cannot be read";
}

const journalOf = (unit: string): string => `'journalctl -u ${unit}' on this host says why`;
