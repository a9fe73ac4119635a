import type { Asked } from "../../components/hostReport/askHosts";
import { type Control, controls } from "./controls";
import type { HostFacts } from "./hostFacts";

/** Result of a control. */
export interface Result extends Pick<Control, "number" | "subject"> {
    /** manual: somebody has to look. none: no host of this cluster is concerned. */
    result: "pass" | "fail" | "manual" | "none";
    /** What is wrong, by host. */
    faults: Record<string, string[]>;
}

/** Checks all controls with the answers of the hosts. */
export function resultsOf(hosts: Asked<HostFacts>[]): Result[] {
    return controls.map(({ number, subject, condition }) => {
        if (!condition) {
            return { number, subject, result: "manual", faults: {} };
        }
        const checked = hosts.flatMap((host) => {
            // Load balancers have nothing of Kubernetes. One on a master has the master's name.
            const faults = "answer" in host && host.role !== "load-balancer" ? condition(host.answer) : undefined;
            return faults ? [{ name: host.name, faults }] : [];
        });
        const found = checked.flatMap(({ name, faults }) =>
            faults !== "manual" && faults.length > 0 ? [[name, faults] as const] : [],
        );
        return { number, subject, result: resultOf(checked, found.length), faults: Object.fromEntries(found) };
    });
}

function resultOf(checked: { faults: string[] | "manual" }[], failing: number): Result["result"] {
    if (failing > 0) {
        return "fail";
    }
    if (checked.some(({ faults }) => faults === "manual")) {
        return "manual";
    }
    return checked.length > 0 ? "pass" : "none";
}

/** @param accepted numbers of controls that may fail */
export function inWords(results: Result[], accepted: string[]): string {
    const those = (wanted: Result["result"]) => results.filter(({ result }) => result === wanted);
    const isAccepted = ({ number }: Result) => accepted.includes(number);
    const failed = those("fail").map((one) =>
        [`${isAccepted(one) ? "accepted" : "fail"}  ${one.number}  ${one.subject}`, ...faultsInWords(one.faults)].join(
            "\n",
        ),
    );
    const fail = those("fail").filter((one) => !isAccepted(one)).length;
    const manual = those("manual").map(({ number, subject }) => `manual  ${number}  ${subject}`);
    const counts = `${those("pass").length} pass, ${fail} fail${fail < failed.length ? `, ${failed.length - fail} accepted` : ""}, ${manual.length} to check by hand`;
    return [...manual, ...failed, `CIS Kubernetes Benchmark 1.12: ${counts}`].join("\n");
}

/** One line for each fault, with the hosts that have it. */
function faultsInWords(faults: Result["faults"]): string[] {
    const hosts = new Map<string, string[]>();
    for (const [host, found] of Object.entries(faults)) {
        for (const fault of found) {
            hosts.set(fault, [...(hosts.get(fault) ?? []), host]);
        }
    }
    return [...hosts].map(([fault, names]) => `        ${fault} (${names.join(", ")})`);
}
