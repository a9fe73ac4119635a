import { exitStatusOf } from "../findings";
import type { Stack } from "../stack/stack";
import { check } from "./check";
import { inWords } from "./inWords";
import { judge } from "./judgement";

export async function run(stack: Stack, { json }: { json?: boolean }, names: string[]): Promise<number> {
    const hosts = stack.hosts();
    if (!json) {
        console.log(`Checks ${names.join(", ") || "all hosts"} of stack ${stack.name} …`);
    }
    const reports = await check(hosts, names, console.error);
    const findings = judge(reports, hosts.plan);
    const withFindings = reports.map((report) => ({ ...report, findings: findings.get(report.name) }));
    console.log(json ? JSON.stringify(withFindings, null, 2) : inWords(reports, findings));
    return exitStatusOf(findings);
}
