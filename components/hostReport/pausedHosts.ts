import type { ClusterPlan } from "../../config/clusterPlan";
import { pauseInWords } from "../nodes/pauseRecord";
import { failedAtInWords } from "../ssh/failure";
import { type Advice, type Finding, fieldsOf, red, yellow } from "./finding";
import type { NodeAnswer } from "./hostAnswer";

const day = 86_400_000;

/** Days before its end from which the certificate of a paused worker is red. */
const notice = 14;

export interface PauseStatus {
    /** What the last run has not given it. */
    lacks: string[];
    /** When kubelet's certificate expires, or may at the earliest if the host does not tell: RFC 3339. */
    certificateEnd?: string;
}

/**
 * A running kubelet renews its certificate before the last tenth of its validity.
 * Source: https://kubernetes.io/docs/tasks/tls/certificate-rotation/
 */
export function earliestCertificateEnd({ kubeadm }: ClusterPlan, { created, heard }: NodeAnswer): string | undefined {
    const setting = kubeadm.clusterConfiguration.controllerManager?.extraArgs?.find(
        ({ name }) => name === "cluster-signing-duration",
    );
    const validity = (Number(/^(\d+)h/.exec(setting?.value ?? "")?.[1] ?? 8760) * day) / 24;
    const end = Math.max(Date.parse(created ?? "") + validity, Date.parse(heard ?? "") + validity / 10);
    return end ? new Date(end).toISOString() : undefined;
}

/** Says that a worker is behind or off, which is what the user expects. */
export function pauseProblems(
    { lacks, certificateEnd }: PauseStatus,
    host: { failedAt?: Parameters<typeof failedAtInWords>[0]; hasJoined: boolean; renewal: Advice },
    now: number,
): Finding[] {
    const resume = `${host.failedAt ? "switch it on, " : ""}remove 'paused' from its entry or its pool, and run 'pulumi up'`;
    const state = [host.failedAt && failedAtInWords(host.failedAt), !host.hasJoined && "has not joined"].filter(
        Boolean,
    );
    const expires = certificateEnd !== undefined && Date.parse(certificateEnd) - now < notice * day;
    const hasExpired = expires && Date.parse(certificateEnd) < now;
    const [known, guessed] = hasExpired ? ["has expired", "may have expired"] : ["expires", "may expire"];
    const renewal = host.failedAt ? `switch it on, then ${fieldsOf(host.renewal).advice}` : host.renewal;
    return [
        ...(expires
            ? [
                  red(
                      `its kubelet's certificate ${host.failedAt ? guessed : known} on ${certificateEnd.slice(0, 10)}`,
                      hasExpired
                          ? renewal
                          : `start its kubelet before that day, which renews it; afterwards, ${resume}`,
                  ),
              ]
            : []),
        ...(lacks.length + state.length > 0
            ? [yellow([pauseInWords(lacks), ...state].join("; it "), `when it is ready, ${resume}`)]
            : []),
    ];
}
