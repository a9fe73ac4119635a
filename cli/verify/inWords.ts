import { type Finding, findingsInWords, worstOf } from "../findings";
import { table } from "../table";
import type { Probe, ProbeResult } from "./probes";
import type { NodeResult } from "./verify";

const allColumns: [Probe["kind"], string][] = [
    ["pod", "other pods"],
    ["service", "Service"],
    ["dns", "DNS"],
    ["api", "API server"],
    ["policy", "NetworkPolicy"],
];

/** With more nodes, those that pass share one line. */
const namedNodes = 20;

/** Renders a table of what each node's pod has reached, then the findings. */
export function inWords(nodes: NodeResult[], findings: Map<string, Finding[]>): string {
    const hasPolicy = nodes.some(({ probes }) => probes.some(({ kind }) => kind === "policy"));
    const columns = allColumns.filter(([kind]) => hasPolicy || kind !== "policy");
    const passes = ({ name, probes }: NodeResult): boolean =>
        worstOf(findings.get(name)) === "green" && probes.every(isOk);
    const row = (node: NodeResult, title = node.name): string[] => [
        title,
        ...columns.map(([kind]) => cell(node.probes.filter((probe) => probe.kind === kind))),
    ];
    const passing = nodes.filter(passes);
    const rows =
        nodes.length > namedNodes && passing.length > 1
            ? [
                  ...nodes.filter((node) => !passes(node)).map((node) => row(node)),
                  row(passing[0], `${passing[0].name} … ${passing.at(-1)?.name} (${passing.length})`),
              ]
            : nodes.map((node) => row(node));
    const families = new Set(nodes.flatMap(({ probes }) => probes.map(({ family }) => family)));
    const found = findingsInWords(findings);
    return [
        table(["pod on", ...columns.map(([, title]) => title)], rows),
        "",
        ...(found.length > 0 ? found : [`The pod network works${families.size > 1 ? " in IPv4 and IPv6" : ""}.`]),
    ].join("\n");
}

function cell(probes: ProbeResult[]): string {
    const failed = probes.filter((probe) => !isOk(probe));
    if (failed.length === 0) {
        return probes.length > 0 ? "ok" : "-";
    }
    const peers = [...new Set(failed.flatMap(({ peer }) => peer ?? []))];
    return peers.length > 0 ? `fails: ${peers.join(", ")}` : "fails";
}

const isOk = ({ result }: ProbeResult): boolean => result === "ok";
