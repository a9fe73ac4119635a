import { table } from "../cli/table";
import type { UserCluster } from "../test/support/lab/userCluster";
import { newestVersion } from "../toolchain/kubernetes/releases";
import { initProject, stepsOn, threeMasters, twoWorkers, verify, withLab, withScripts } from "./benchCluster";
import { ownCost, readyStep } from "./ownCost";
import type { BenchOptions, Picture, Say, Section, Table } from "./section";
import { ratio, seconds } from "./statistics";
import type { Span } from "./stepLog";
import { type TimelineRun, timeline } from "./timeline";
import { type Side, sidesOf } from "./versions";

const fiveMasters = [...threeMasters, "m4", "m5"];

/** The runs of one side. */
interface Round {
    create: TimelineRun;
    grow: TimelineRun;
}

type MeasuredSide = Side & { rounds: Round[] };

const changes = ["create", "grow"] as const;
const changeTitles = { create: "create", grow: "grow 3 → 5" };

/** Creates a cluster with three masters, then grows it to five. Compares `pulumi up` with a handwritten script. */
export async function createAndGrow(say: Say, { rounds = 3, against, script = true }: BenchOptions): Promise<Section> {
    const sides: MeasuredSide[] = sidesOf(against).map((side) => ({ ...side, rounds: [] }));
    const own = sides[0].rounds;
    const byHand: Round[] = [];
    const tables = (): Table[] => [...(script ? [timesOf(sides, byHand)] : []), costsOf(sides)];
    for (let round = 1; round <= rounds; round++) {
        for (const { title, commit, rounds: measured } of sides) {
            const report = (what: keyof Round, run: TimelineRun): void =>
                say(`round ${round} of ${rounds}, ${title}, ${changeTitles[what]}: ${costInWords(run)}\n`);
            measured.push(await withLab((cluster) => ownRound(cluster, report, commit), commit));
        }
        if (script) {
            byHand.push(await withLab((cluster) => roundByHand(cluster)));
        }
        for (const { titles, rows } of round < rounds ? tables() : []) {
            say(`after round ${round} of ${rounds}:\n${table(titles, rows)}\n`);
        }
    }
    return {
        title: "Create and grow",
        date: new Date().toISOString(),
        words: [
            "Create: from running hosts without any of the software to a cluster with a load balancer, three " +
                "masters and two workers, with all nodes Ready. Grow: from three masters to five. The bundle is on " +
                "the hosts' disks. The script is the best one that we could write " +
                "([bench/by-hand](../bench/by-hand)). It uses the same bundle and checksums, runs in parallel what " +
                "can run in parallel, and has one shared SSH connection to each host. Unlike kubeadm-ha, it sets up no encryption, audit log, snapshots or health check. Only `pulumi up` also [checks the hosts](start.md#what-a-run-does) at the end.",
            "Our own cost is the time in which no step runs on any host, or only steps that the script lacks.",
        ],
        tables: tables(),
        pictures: script ? changes.map((what) => picture(what, own, byHand)) : [],
        limits: [
            "The pictures show the last round: which step ran on which host at what time, from the hosts' step " +
                "logs (`/var/log/kubeadm-ha`). The lab's hosts share the cores of the machine. So parallel work on " +
                "several hosts is slower than on separate machines, on both sides.",
        ],
    };
}

const timeOf = ({ begin, end }: TimelineRun): number => end - begin;

function timesOf(sides: MeasuredSide[], byHand: Round[]): Table {
    const rows = changes.flatMap((what) =>
        sides.map(({ title, rounds }) => {
            const [one, other] = [rounds, byHand].map((all) => all.map((round) => timeOf(round[what])));
            return [changeTitles[what], title, seconds(one), seconds(other), ratio(one, other)];
        }),
    );
    return { titles: ["", "version", "pulumi up", "script", "ratio"], rows };
}

function costsOf(sides: MeasuredSide[]): Table {
    const rows = changes.flatMap((what) =>
        sides.map(({ title, rounds }) => {
            const runs = rounds.map((round) => round[what]);
            const parts = (["gaps", "extraSteps", "sum"] as const).map((part) => runs.map((run) => ownCost(run)[part]));
            return [changeTitles[what], title, ...parts.map(seconds)];
        }),
    );
    return { titles: ["", "version", "no step", "only extra steps", "own cost"], rows };
}

/** The figures of one run, and a line for each gap and extra step. */
function costInWords(run: TimelineRun): string {
    const { gaps, extraSteps, sum, delays } = ownCost(run);
    const parts = `${seconds([gaps])} without a step, ${seconds([extraSteps])} with only extra steps`;
    const rows = delays.map(({ at, milliseconds, words }) => [seconds([at]), seconds([milliseconds]), words]);
    return `own cost ${seconds([sum])} of ${seconds([timeOf(run)])} (${parts})\n${table(["at", "for", "what"], rows)}`;
}

function picture(what: "create" | "grow", own: Round[], byHand: Round[]): Picture {
    const last = (all: Round[]) => all[all.length - 1][what];
    return {
        file: `performance-${what}.svg`,
        words: `${what}: steps on hosts over time, with pulumi up and with the script`,
        svg: timeline([last(own), last(byHand)]),
    };
}

/** @param report gets each run as soon as it has ended */
async function ownRound(
    cluster: UserCluster,
    report: (what: keyof Round, run: TimelineRun) => void,
    commit?: string,
): Promise<Round> {
    const hosts = ["lb", ...fiveMasters, ...twoWorkers];
    let kubeconfig: string | undefined;
    const change = async (what: keyof Round, masters: string[]) => {
        const begin = Date.now();
        cluster.stack.upOrThrow();
        const done = Date.now();
        kubeconfig ??= cluster.kubeconfigFile();
        await verify(cluster, kubeconfig, masters);
        const run = runOf("pulumi up", begin, done, []); // reading the logs does not count
        run.spans.unshift(...(await Promise.all(hosts.map((host) => stepsOn(cluster, host, begin)))).flat());
        report(what, run);
        return run;
    };
    await initProject(cluster, twoWorkers, commit);
    const create = await change("create", threeMasters);
    await cluster.add("m4", "m5");
    return { create, grow: await change("grow", fiveMasters) };
}

function roundByHand(cluster: UserCluster): Promise<Round> {
    return withScripts(cluster, newestVersion.kubernetes, async (scripts) => {
        const change = async (file: "create.sh" | "grow.sh", masters: string[]) => {
            const begin = Date.now();
            const spans = await scripts.run(file);
            const done = Date.now();
            await verify(cluster, scripts.kubeconfig, masters);
            return runOf("script", begin, done, spans);
        };
        const create = await change("create.sh", threeMasters);
        await cluster.lab.up(["m4", "m5"]);
        return { create, grow: await change("grow.sh", fiveMasters) };
    });
}

/** Adds the wait until all nodes are Ready, which both sides need. */
function runOf(title: string, begin: number, done: number, spans: Span[]): TimelineRun {
    const end = Date.now();
    return { title, begin, end, spans: [...spans, { host: "nodes", step: readyStep, begin: done, end }] };
}
