import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { createGzip } from "node:zlib";
import { pack } from "tar-stream";
import type { Asked } from "../../components/hostReport/askHosts";
import { statusOf } from "../../components/hostReport/clusterStatus";
import { problemsOf } from "../../components/hostReport/problems";
import { failedAtInWords } from "../../components/ssh/failure";
import { settingInWords } from "../../config/effectiveConfig";
import { pausedWorkers } from "../../config/pools";
import { version } from "../../package.json";
import { publicJson } from "../publicJson";
import type { Stack } from "../stack/stack";
import { inWords } from "../statusInWords";
import { type AnswerWithLogs, askForLogs, sharesOf } from "./askForLogs";
import { maskedLog } from "./maskedLog";
import { readSettings } from "./settings";

type Entry = [path: string, content: string | Buffer];

export async function run(stack: Stack, { cluster }: { cluster?: string }): Promise<number> {
    const say = (words: string): void => console.error(words);
    const { hosts, settings } = await readSettings(stack, cluster, say);
    const lacks = pausedWorkers(hosts.plan).length > 0 ? stack.lacksOfPaused() : {};
    const shares = sharesOf(hosts.plan);
    const asked = await askForLogs(hosts, shares, say);
    for (const host of asked.filter((one) => "silent" in one)) {
        say(`${host.name} ${failedAtInWords(host.failedAt)}, so the archive may lack its logs`);
    }
    say("Removes secrets, and writes the archive");
    const status = statusOf(stack.name, hosts.plan, asked, Date.now(), lacks);
    const problems = problemsOf(status);
    const report = JSON.parse(publicJson({ ...status, problems: Object.fromEntries(problems) }), (_, value) =>
        typeof value === "string" ? maskedLog(value) : value,
    );
    const name = `support-${stack.name}-${new Date().toISOString().slice(0, 19).replaceAll(":", "-")}Z`;
    const file = await writeArchive(name, [
        ["version.txt", `kubeadm-ha ${version}, Node.js ${process.version}, ${process.platform} ${process.arch}\n`],
        ["status.txt", `${maskedLog(inWords(status, problems))}\n`],
        ["status.json", `${publicJson(report)}\n`],
        ["settings.txt", `${maskedLog(settings.map(settingInWords).join("\n"))}\n`],
        ...asked.flatMap((host) => logsOf(host, shares[host.name])),
    ]);
    console.log(file);
    say("The archive has names and addresses of your hosts and workloads. Read it before you share it.");
    return 0;
}

/** The host has kept to its share, but masks can be longer than what they hide. */
function logsOf(host: Asked<AnswerWithLogs>, share: number): Entry[] {
    const { logs = [] } = ("answer" in host ? host.answer : host.partial) ?? {};
    let left = share;
    return logs.map(([name, text]) => {
        const bytes = Buffer.from(maskedLog(text));
        const kept = bytes.subarray(Math.max(0, bytes.length - left));
        left -= kept.length;
        return [`hosts/${host.name}/${name}`, kept];
    });
}

/** Returns the path of the archive. */
async function writeArchive(name: string, entries: Entry[]): Promise<string> {
    const tar = pack();
    for (const [path, content] of entries) {
        tar.entry({ name: `${name}/${path}`, mode: 0o600 }, content);
    }
    tar.finalize();
    const file = resolve(`${name}.tar.gz`);
    writeFileSync(file, await buffer(tar.pipe(createGzip())), { mode: 0o600, flag: "wx" });
    return file;
}
