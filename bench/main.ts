import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { join } from "node:path";
import { Argument, Command, Option } from "commander";
import { table } from "../cli/table";
import { ensureTools } from "../toolchain/buildTools";
import { inWords } from "../toolchain/duration";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { projectFolder } from "../toolchain/projectState";
import { runMain } from "../toolchain/runMain";
import { createAndGrow } from "./createAndGrow";
import { growth } from "./growth";
import { pageOf } from "./page";
import type { Bench, BenchOptions, Section } from "./section";
import { status } from "./status";
import { support } from "./support";
import { upOfMany } from "./upOfMany";
import { versionAt } from "./versions";

const benches: Bench[] = [
    {
        name: "create",
        words: "create and grow on the lab's hosts, compared with a shell script",
        run: createAndGrow,
    },
    { name: "status", words: "status of seven hosts, compared with a login to each", run: status },
    { name: "support", words: "support and kubeconfig with 3 and 100 hosts, compared with status", run: support },
    { name: "growth", words: "Pulumi's work in a growth, with 2 and 30 workers", run: growth },
    {
        name: "up",
        words: "Pulumi's work in a create, a growth, a change and a preview, with 100 workers",
        run: upOfMany,
    },
];

const program = new Command("npm run bench --")
    .description("Measures, and writes docs/performance.md.")
    .addArgument(new Argument("[names...]", "default: all").choices(benches.map(({ name }) => name)))
    .option("--rounds <number>", "how often each side is measured", Number)
    .option("--sizes <n,n…>", "numbers of workers", (sizes) => sizes.split(",").map(Number))
    .option(
        "--against <commit>",
        "create, growth and up also measure the package of this commit; results are only printed",
    )
    .option("--no-script", "create leaves out the shell script; results are only printed")
    .option("--note <text>", "sets the note at the top of the page; an empty one removes it")
    .addOption(new Option("--page", "only writes the page from earlier results").conflicts(["rounds", "sizes"]))
    .addHelpText(
        "after",
        `\n${table(
            ["name", "what"],
            benches.map(({ name, words }) => [name, words]),
        )}`,
    )
    .showHelpAfterError();

const docs = join(projectFolder, "docs");
const resultsFile = join(docs, "performance.json");

async function main(): Promise<void> {
    const { page, note, ...options } = program.parse().opts<BenchOptions & { page?: true; note?: string }>();
    const names = program.args;
    if (!page) {
        ensureTools(["sshd", "ssh-keygen"]);
        await ensure(...pulumiPieces, "bundle", "lab-rootfs");
        for (const bench of benches.filter(({ name }) => names.length === 0 || names.includes(name))) {
            await runBench(bench, options);
        }
    }
    if (note !== undefined) {
        write({ ...readResults(), note: note || undefined });
    }
    writePage();
}

async function runBench({ name, run }: Bench, options: BenchOptions): Promise<void> {
    console.log(`\n== ${name}`);
    const started = Date.now();
    const section = await run(console.log, options);
    if (options.script && !options.against) {
        keep(name, section);
    }
    console.log(`== ${name}: ${inWords((Date.now() - started) / 1000)}\n`);
    for (const { titles, rows } of section.tables) {
        console.log(`${table(titles, rows)}\n`);
    }
}

/** Saves the section. Keeps those of other benchmarks. */
function keep(name: string, section: Section): void {
    const pictures = section.pictures.map(({ file, words, svg }) => {
        writeFileSync(join(docs, file), svg as string);
        return { file, words };
    });
    const results = readResults();
    write({
        ...results,
        sections: { ...results.sections, [name]: { ...section, version: versionAt("HEAD"), pictures } },
    });
}

/** Content of docs/performance.json. */
interface Results {
    note?: string;
    sections: Record<string, Section>;
}

function write(results: Results): void {
    writeFileSync(resultsFile, `${JSON.stringify(results, null, 2)}\n`);
}

function readResults(): Results {
    return existsSync(resultsFile) ? JSON.parse(readFileSync(resultsFile, "utf8")) : { sections: {} };
}

function writePage(): void {
    const { note, sections: measured } = readResults();
    const sections = benches.flatMap(({ name }) => (measured[name] ? [{ ...measured[name], name }] : []));
    const machine = `${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GiB`;
    writeFileSync(join(docs, "performance.md"), pageOf({ sections, machine, note }));
}

runMain(main);
