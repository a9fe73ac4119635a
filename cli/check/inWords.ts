import type { HostReport } from "../../components/hostReport/checkReport";
import { type Finding, findingsInWords, worstOf } from "../findings";
import { table } from "../table";

/** Renders a table of the hosts, then the findings, worst first. */
export function inWords(reports: HostReport[], findings: Map<string, Finding[]>): string {
    const rows = reports.map(({ name, facts }) => [
        name,
        worstOf(findings.get(name)),
        facts.system ?? "",
        facts.size ?? "",
        facts.fsync ?? "",
    ]);
    return [table(["host", "", "system", "size", "etcd's disk"], rows), ...findingsInWords(findings)].join("\n");
}
