import type { Bench, Section, Table } from "./section";

type NamedSection = Section & { name: string };

export interface Page {
    /** With the name of the benchmark that measures each. */
    sections: NamedSection[];
    /** Machine that the benchmarks ran on. */
    machine: string;
    /** What else a reader must know about the measurements. */
    note?: string;
    /** Benchmarks without results. */
    missing: Pick<Bench, "name" | "words">[];
}

const head = `# Performance

\`npm run bench\` writes this page. It runs both sides of each comparison alternately on one machine, and reports the
medians, usually of three rounds, with the range in brackets. A time without a range is of one round.
The seconds are valid only for that machine (%MACHINE%), so compare the ratios.
The benchmarks use the installed package, \`runner: command\`, a file backend, and \`pulumi up --skip-preview\`.
[The lab](lab.md#commands) has the times of the everyday commands.
`;

/** Returns the text of docs/performance.md. */
export function pageOf({ sections, machine, note, missing }: Page): string {
    return [
        head.replace("%MACHINE%", machine),
        ...(note ? [`${note}\n`] : []),
        ...sections.map(partOf),
        ...(missing.length > 0 ? [partOfMissing(missing)] : []),
    ].join("\n");
}

function partOf({ name, title, outdated, words, tables, pictures, limits }: NamedSection): string {
    const blocks = [
        `## ${title}`,
        `Command: ${commandOf(name)}`,
        ...(outdated ? [`**These figures are not current.** ${outdated}`] : []),
        ...words,
        ...tables.map(asMarkdown),
        ...pictures.map(({ file, words: alternative }) => `![${alternative}](${file})`),
        ...limits,
    ];
    return `${blocks.join("\n\n")}\n`;
}

function partOfMissing(missing: Page["missing"]): string {
    const rows = missing.map(({ name, words }) => [commandOf(name), words]);
    return `## Without a result\n\n${asMarkdown({ titles: ["command", "measures"], rows })}\n`;
}

function commandOf(name: string): string {
    return `\`npm run bench -- ${name}\``;
}

function asMarkdown({ titles, rows }: Table): string {
    const line = (cells: string[]) => `| ${cells.join(" | ")} |`;
    return [line(titles), `|${"---|".repeat(titles.length)}`, ...rows.map(line)].join("\n");
}
