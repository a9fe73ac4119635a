import type { Section, Table } from "./section";

type NamedSection = Section & { name: string };

export interface Page {
    /** With the name of the benchmark that measures each. */
    sections: NamedSection[];
    /** Machine that the benchmarks ran on. */
    machine: string;
    /** What else a reader must know about the measurements. */
    note?: string;
}

const head = `# Performance

\`npm run bench\` writes this page. It runs both sides of each comparison alternately on one machine, and reports the
medians, usually of three rounds, with the range in brackets. A time without a range is of one round.
The seconds are valid only for that machine (%MACHINE%), so compare the ratios.
The benchmarks use the installed package, \`runner: command\`, a file backend, and \`pulumi up --skip-preview\`.
[The lab](contributing/lab.md#commands) has the times of the everyday commands.
`;

/** Returns the text of docs/performance.md. */
export function pageOf({ sections, machine, note }: Page): string {
    return [head.replace("%MACHINE%", machine), ...(note ? [`${note}\n`] : []), ...sections.map(partOf)].join("\n");
}

function partOf({ name, title, version, outdated, words, tables, pictures, limits }: NamedSection): string {
    const blocks = [
        `## ${title}`,
        `\`npm run bench -- ${name}\`, version ${version}`,
        ...(outdated ? [`**These figures are not current.** ${outdated}`] : []),
        ...words,
        ...tables.map(asMarkdown),
        ...pictures.map(({ file, words: alternative }) => `![${alternative}](${file})`),
        ...limits,
    ];
    return `${blocks.join("\n\n")}\n`;
}

function asMarkdown({ titles, rows }: Table): string {
    // The columns that compare versions say nothing on a page with one version.
    const columns = [...titles.keys()].filter(
        (at) => !rows.every((row) => ["this version", "1.00 ×"].includes(row[at])),
    );
    const line = (cells: string[]) => `| ${columns.map((at) => cells[at]).join(" | ")} |`;
    return [line(titles), `|${"---|".repeat(columns.length)}`, ...rows.map(line)].join("\n");
}
