import { shellSettings } from "../../components/hostFiles/hostSettings";
import { placesOf } from "../../components/hostFiles/places";
import { askHosts, type Question } from "../../components/hostReport/askHosts";
import { withLibraries } from "../../components/ssh/hostScripts";
import { maskedDiff } from "../maskedDiff";
import type { ClusterHosts } from "../stack/clusterHosts";

/** Returns what the repair of a setting changes: lines with "-" go, and lines with "+" come back. */
export type Differences = (host: string, setting: string) => string[];

const question: Question<Map<string, string[]>> = {
    script: "status/differences.sh",
    scripts: withLibraries(["status/differences.sh"]),
    report: /^file\t/m,
    parse: parseDifferences,
};

export async function readDifferences(
    repairs: { host: { name: string; role: string }; restores: string[] }[],
    { plan, loginOf }: ClusterHosts,
): Promise<Differences> {
    const places = placesOf(plan).flatMap((place) => {
        const repair = repairs.find(({ host }) => host.name === place.name && host.role === place.role);
        return repair?.restores.length
            ? [{ ...place, settings: shellSettings({ SETTINGS: repair.restores.join(" ") }) }]
            : [];
    });
    const asked = await askHosts(question, places, loginOf);
    return (host, setting) => {
        const own = asked.filter(({ name }) => name === host);
        const lines = own.map((one) => "answer" in one && one.answer.get(setting)).find(Boolean);
        const reason = own.find((one) => "silent" in one)?.silent ?? "the host has not sent it";
        return lines || [`(the difference cannot be shown: ${reason})`];
    };
}

/** Reads the output of hosts/status/differences.sh, by the paths of the files. */
export function parseDifferences(stdout: string): Map<string, string[]> {
    const parts = stdout.split(/^file\t/m).slice(1);
    return new Map(
        parts.map((part) => {
            const [path, ...lines] = part.trimEnd().split(/\r?\n/);
            return [path, maskedDiff(path, lines)];
        }),
    );
}
