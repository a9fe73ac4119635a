import { placesOf } from "../../components/hostFiles/places";
import { askHosts, type Question } from "../../components/hostReport/askHosts";
import { failedAtInWords } from "../../components/ssh/failure";
import type { Stack } from "../stack/stack";
import { type HostFacts, parseFacts } from "./hostFacts";
import { inWords, resultsOf } from "./report";

const settings: Question<HostFacts> = {
    script: "cis/cis.sh",
    scripts: ["cis/cis.sh"],
    report: /^fact\t/m,
    parse: parseFacts,
};

export async function run(stack: Stack, { accept = [], json }: { accept?: string[]; json?: boolean }): Promise<number> {
    const { plan, loginOf } = stack.hosts();
    const asked = await askHosts(settings, placesOf(plan), loginOf);
    const isAway = (host: (typeof asked)[number]): boolean => Boolean(host.paused) && "silent" in host;
    for (const { name } of asked.filter(isAway)) {
        console.error(`${name} is paused and gives no report, so it is not checked`);
    }
    const hosts = asked.filter((host) => !isAway(host));
    const silent = hosts.flatMap((host) =>
        "silent" in host ? [`${host.name} ${failedAtInWords(host.failedAt)}: ${host.silent}`] : [],
    );
    const results = resultsOf(hosts);
    console.log(json ? JSON.stringify({ results, silent }, null, 2) : inWords(results, accept));
    for (const words of silent) {
        console.error(words);
    }
    const failed = results.some(({ result, number }) => result === "fail" && !accept.includes(number));
    return silent.length > 0 ? 2 : failed ? 1 : 0;
}
