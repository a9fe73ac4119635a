import { type CheckOptions, checkPlan, type Finding } from "./checkPlan";
import { partsOf } from "./part";
import { readPlan } from "./plan";
import { planInWords } from "./planInWords";

export interface Judgement {
    passes: boolean;
    findings: Finding[];
    /** Markdown for a pull request: the changes, and the reasons for a refusal. */
    words: string;
}

/**
 * Decides whether a plan passes in CI.
 * @param text output of `pulumi preview --json`
 * @throws Error with the reason if the text is not a complete plan
 */
export function judgePlan(text: string, options: CheckOptions): Judgement {
    const plan = readPlan(text);
    const parts = partsOf(plan.resources);
    const findings = checkPlan(parts, options);
    const passes = findings.length === 0;
    return {
        passes,
        findings,
        words: planInWords(plan, parts, options.resources) + (passes ? "" : `\n${refusal(findings)}`),
    };
}

function refusal(findings: Finding[]): string {
    const reasons = findings.map(({ words }) => `- ${words}`);
    const next = findings.every(({ canBeAllowed }) => canBeAllowed)
        ? "If this is intended, set the label, or run check-plan with --allow-removing-masters."
        : "No label allows the removal of the PKI, the initialization or the whole etcd, nor an unsupported upgrade.";
    return ["**Refused:**", "", ...reasons, "", next, ""].join("\n");
}
