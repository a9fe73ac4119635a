import { Command } from "commander";
import { inWords } from "../toolchain/duration";
import { runMain } from "../toolchain/runMain";
import { isPastDeadline } from "./deadline";
import { type Count, failureReport, type Stage } from "./stages";
import { provideFor, select, suites, titlesOf, withinScenarios } from "./suites";

const description = `Runs the tests. With names, it runs only those.

npm test [-- NAME…]                  needs no root, and builds nothing: ${titlesOf(suites.quick)}
npm run lint                         only the linter and the types
npm run test:hosts                   the tests of whole steps
npm run test:integration [-- NAME…]  slow tests, real programs and lab hosts: ${titlesOf(suites.integration)}
npm test -- all                      both npm test and test:integration
npm run test:full [-- NAME…]         the same with all variants, as a release needs them: ${titlesOf(suites.full)}
npm run test:long [-- NAME…]         the scenarios on clusters: ${titlesOf(suites.long)}
                                     parts of them: ${titlesOf(withinScenarios)}`;

async function main(): Promise<number> {
    const words = new Command("npm test --").description(description).argument("[names...]").parse().args;
    const [suite, ...names] = Object.hasOwn(suites, words[0]) ? words : ["quick", ...words];
    const stages = select(suite, names);
    await provideFor(stages);

    const total: Count = { passed: 0, failed: 0, skipped: 0 };
    const reports: string[] = [];
    for (const stage of stages) {
        const count = await timed(stage);
        total.passed += count.passed;
        total.failed += count.failed;
        total.skipped += count.skipped;
        if (count.failed > 0) {
            reports.push(`\n== Failed: ${stage.title}\n${failureReport(count.output ?? "")}\n`);
        }
    }
    // CI systems often keep only the end of a long log.
    process.stdout.write(reports.join(""));
    if (suite === "quick" && names.length === 0) {
        console.log(
            "\nThe slow unit tests and the step tests, which need no root either: npm run test:integration -- slow steps",
        );
        console.log("These and the tests that need the Pulumi engine, kubeadm, sshd or root: npm run test:integration");
    }
    console.log(`\n${said(total)}`);
    return total.failed === 0 && total.passed > 0 ? 0 : 1;
}

async function timed({ title, run }: Stage): Promise<Count> {
    const started = Date.now();
    console.log(`\n== ${title}`);
    const count = isPastDeadline() ? { passed: 0, failed: 0, skipped: 1 } : await run();
    const isCutShort = isPastDeadline() && count.skipped > 0;
    const advice = isCutShort ? `. CI is out of time. Run: npm run test:integration -- ${title}` : "";
    console.log(`== ${title}: ${said(count)} after ${inWords((Date.now() - started) / 1000)}${advice}`);
    return count;
}

function said({ passed, failed, skipped }: Count): string {
    return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

runMain(main);
