import type { Finding, Level } from "../components/hostReport/finding";

export type { Finding, Level };

export function worstOf(findings: Finding[] = []): Level | "green" {
    const levels = findings.map(({ level }) => level);
    return levels.includes("red") ? "red" : levels.includes("yellow") ? "yellow" : "green";
}

/** Exit status of a command that has these findings. */
export function exitStatusOf(findings: Map<string, Finding[]>): number {
    return { red: 2, yellow: 1, green: 0 }[worstOf([...findings.values()].flat())];
}

/** Findings with what to do, the red ones first. */
export function findingsInWords(findings: Map<string, Finding[]>): string[] {
    return inOrder(findings).map(({ name, level, words, advice }) => {
        const whole = `${level}  ${name && `${name}: `}${words}`;
        return advice ? `${whole}\n        what to do: ${advice}` : whole;
    });
}

/** All findings with the names of their hosts, the red ones first. */
export function inOrder(findings: Map<string, Finding[]>): (Finding & { name: string })[] {
    const all = [...findings].flatMap(([name, found]) => found.map((finding) => ({ name, ...finding })));
    return [...all.filter(({ level }) => level === "red"), ...all.filter(({ level }) => level === "yellow")];
}
