import { exitStatusOf } from "../check/inWords";
import { openStackDiscreetly } from "../check/openStack";
import type { Finding } from "../check/report";
import { hostsOfStack } from "../check/stackHosts";
import { commandLine } from "../toolchain/commandLine";
import { parseRequest, refuseTogether } from "../toolchain/parseRequest";
import { runMain } from "../toolchain/runMain";
import { askHosts, state } from "./askHosts";
import { type ClusterStatus, statusOf } from "./clusterStatus";
import { inWords } from "./inWords";
import { pageOf } from "./page";
import { problemsOf } from "./problems";
import { drawTopology } from "./topology";

const usage = `${commandLine("status", "[--stack NAME] [--cwd FOLDER] [--json | --html | --svg]")}

Shows the state of the cluster and its hosts. Asks all hosts over SSH, so it works without an API server, too. Changes
nothing.

  --stack NAME   default: the selected stack
  --cwd FOLDER   folder of the Pulumi program; default: this project
  --json         prints JSON
  --html         prints an HTML page with a picture of the cluster
  --svg          prints only the picture

Exit status: 0 if all is well, 1 if you should look at something, 2 if something is broken.`;

const flag = { type: "boolean" as const };

type Form = Partial<Record<"json" | "html" | "svg", boolean>>;

async function main(): Promise<number> {
    const { stack: wanted, cwd, ...form } = parseRequest(usage, { json: flag, html: flag, svg: flag }).values;
    refuseTogether(usage, form);
    const { stack, settings } = await openStackDiscreetly(wanted, cwd);
    const hosts = hostsOfStack(settings);
    const status = statusOf(stack, hosts.plan, await askHosts(state, hosts));
    const problems = problemsOf(status);
    console.log(render(status, problems, form));
    return exitStatusOf(problems);
}

function render(status: ClusterStatus, problems: Map<string, Finding[]>, { json, html, svg }: Form): string {
    if (json) {
        return JSON.stringify({ ...status, problems: Object.fromEntries(problems) }, null, 2);
    }
    if (html) {
        return pageOf(status, problems, new Date());
    }
    return svg ? drawTopology(status, problems) : inWords(status, problems);
}

runMain(main, 2);
