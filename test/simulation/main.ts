import { readFileSync, writeFileSync } from "node:fs";
import { Command, Option } from "commander";
import { z } from "zod";
import { runMain } from "../../toolchain/runMain";
import { provideFor, select } from "../suites";
import { edits, runsBefore, takeBack } from "./edits";
import type { Outcome } from "./player";
import { Players } from "./players";
import { generate, newFaults, playAndShrink, report } from "./search";
import { fullSet, inWords, momentsFile, type Story, troubles } from "./stories";

const command = new Command("npm run test:stories --")
    .description("Plays generated stories on a simulated cluster: an edit, a failure, and what the user does then.")
    .option("--count <number>", "how many stories to generate, before --only filters them", wholeNumber, fullSet)
    .option("--from <number>", "the first story", wholeNumber, 0)
    .option("--seed <number>", "gives other stories", wholeNumber, 1)
    .option(
        "--only <pattern>",
        "plays only the stories whose words match this regular expression",
        (text) => new RegExp(text),
    )
    .option("--no-shrink", "does not look for the shortest story with a fault")
    .option(
        "--story <json>",
        "plays the story that a failure has printed, and shows the output of its runs",
        parseStory,
    )
    .addOption(
        new Option("--record", "finds the moments of each edit instead, or of those that match --only").conflicts([
            "story",
            "commit",
        ]),
    )
    .option("--commit <commit>", "takes the product's code from this commit");

async function main() {
    const options = command.parse().opts();
    await provideFor(select("integration", ["stories"]));
    const chosen = await Array.fromAsync(choose(options));
    if (chosen.length === 0) {
        throw new Error(
            `No story matches --only. It is tried on those that --from and --count choose, or with --record on the edits.`,
        );
    }
    const players = new Players(options.commit);
    const playing = chosen.map(async ([title, play]) => {
        const outcome = await play(players);
        for (const { words, output } of options.story ? outcome.runs : []) {
            console.log(`== ${words}\n${output}`);
        }
        console.log(`${title} (${Math.round(outcome.seconds)} s)\n${report(outcome, options.commit)}\n`);
        return outcome;
    });
    console.log(`Creates the saved cluster, then plays ${playing.length} of the stories.\n`);
    const all = await Promise.all(playing).finally(() => players.stop());
    if (options.record) {
        record(all.filter(({ runs }) => runs.length > 0));
    }
    const failed = all.filter((outcome) => newFaults(outcome).length > 0).length;
    console.log(`${all.length - failed} passed, ${failed} failed, 0 skipped`);
    return failed === 0 ? 0 : 1;
}

async function* choose({ story, record, only = /./, from, count, seed, shrink }) {
    if (story) {
        yield ["The story", (players) => players.play(story)];
    } else if (record) {
        for (const edit of Object.keys(edits).filter((words) => only.test(words))) {
            yield [
                "Without trouble",
                (players) => players.play([...runsBefore(edit), { edits: [edit] }, { edits: [takeBack] }]),
            ];
        }
    } else {
        for (let number = from; number < from + count; number++) {
            const generated = await generate(seed, number);
            if (only.test(generated.map(inWords).join(" "))) {
                yield [
                    `Story ${number}`,
                    (players) => (shrink ? playAndShrink(players, seed, number) : players.play(generated)),
                ];
            }
        }
    }
}

function parseStory(json: string): Story {
    let value: unknown;
    try {
        value = JSON.parse(json);
    } catch ({ message }) {
        command.error(`--story is not JSON, such as [{"edits":["removes w2"]}]: ${message}`);
    }
    const run = z
        .strictObject({
            edits: z.array(z.enum([...Object.keys(edits), takeBack])),
            trouble: z.enum(Object.keys(troubles)).optional(),
            at: z.string().optional(),
            flags: z.array(z.string()).optional(),
        })
        .refine(
            ({ trouble, at }) => (trouble ? at && troubles[trouble].test(at) : !at),
            "`at` must be a moment at which `trouble` can begin",
        );
    const { data, error } = z.array(run).min(1).safeParse(value);
    return data ?? command.error(`--story is no story:\n${z.prettifyError(error)}`);
}

function wholeNumber(text: string) {
    return /^\d+$/.test(text)
        ? Number(text)
        : command.error(`--count, --from and --seed take a whole number, not "${text}".`);
}

function record(all: Outcome[]) {
    const found = all.map(({ story, runs }) => {
        const own = story.length - 2;
        return [story[own].edits[0], { run: runs[own].moments, back: runs[own + 1]?.moments ?? [] }];
    });
    const moments = { ...JSON.parse(readFileSync(momentsFile, "utf8")), ...Object.fromEntries(found) };
    const lines = Object.keys(edits)
        .filter((edit) => moments[edit])
        .map((edit) => `"${edit}": ${JSON.stringify(moments[edit])}`);
    writeFileSync(momentsFile, `{\n${lines.join(",\n")}\n}\n`);
}

runMain(main);
