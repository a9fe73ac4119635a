import { openStackDiscreetly } from "../check/openStack";
import { hostsOfStack } from "../check/stackHosts";
import { askHosts, type Question } from "../status/askHosts";
import { commandLine } from "../toolchain/commandLine";
import { parseRequest } from "../toolchain/parseRequest";
import { runMain } from "../toolchain/runMain";
import { type HostFacts, parseFacts } from "./hostFacts";
import { inWords, resultsOf } from "./report";

const usage = `${commandLine("cis", "[--accept NUMBER]… [--json] [--stack NAME] [--cwd FOLDER]")}

Checks the hosts with the controls of the CIS Kubernetes Benchmark 1.12 (docs/hardening.md). Changes nothing.

  --accept NUMBER  control that may fail, for example 1.1.12
  --json           prints JSON, also with the controls that pass
  --stack NAME     default: the selected stack
  --cwd FOLDER     folder of the Pulumi program; default: this project

Exit status: 0 if no control fails that is not accepted, 1 if one fails, 2 if a host does not answer.`;

const settings: Question<HostFacts> = { script: "cis/cis.sh", scripts: ["cis/cis.sh"], parse: parseFacts };

async function main(): Promise<number> {
    const { accept, json, stack, cwd } = parseRequest(usage, {
        accept: { type: "string", multiple: true, default: [] as string[] },
        json: { type: "boolean" },
    }).values;
    const hosts = await askHosts(settings, hostsOfStack((await openStackDiscreetly(stack, cwd)).settings));
    const silent = hosts.flatMap((host) => ("silent" in host ? [`${host.name} does not answer: ${host.silent}`] : []));
    const results = resultsOf(hosts);
    console.log(json ? JSON.stringify({ results, silent }, null, 2) : inWords(results, accept));
    for (const words of silent) {
        console.error(words);
    }
    const failed = results.some(({ result, number }) => result === "fail" && !accept.includes(number));
    return silent.length > 0 ? 2 : failed ? 1 : 0;
}

runMain(main, 2);
