import { commandLine } from "../toolchain/commandLine";
import { parseRequest } from "../toolchain/parseRequest";
import { runMain } from "../toolchain/runMain";
import { check } from "./check";
import { exitStatusOf, inWords } from "./inWords";
import { judge } from "./judgement";
import { openStackDiscreetly } from "./openStack";

const usage = `${commandLine("check", "[HOST…] [--stack NAME] [--cwd FOLDER] [--json]")}

Checks the hosts of the stack's configuration and the network between them, before anything is built. Changes nothing.

  HOST           names of hosts in the configuration; default: all hosts
  --stack NAME   default: the selected stack
  --cwd FOLDER   folder of the Pulumi program; default: this project
  --json         prints JSON

Exit status: 0 if all is well, 1 if there are warnings, 2 if something would fail or could not be checked.`;

async function main(): Promise<number> {
    const { values, positionals: names } = parseRequest(usage, { json: { type: "boolean" } }, true);
    const { stack, cwd, json } = values;
    const { stack: name, settings } = await openStackDiscreetly(stack, cwd);
    if (!json) {
        console.log(`Checks ${names.join(", ") || "all hosts"} of stack ${name} …`);
    }
    const reports = await check({
        settings,
        names,
        say: (words) => console.error(words),
    });
    const findings = judge(reports);
    console.log(
        json
            ? JSON.stringify(
                  reports.map((report) => ({ ...report, findings: findings.get(report.name) })),
                  null,
                  2,
              )
            : inWords(reports, findings),
    );
    return exitStatusOf(findings);
}

runMain(main, 2);
