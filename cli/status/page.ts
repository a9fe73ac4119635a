import type { ClusterStatus } from "../../components/hostReport/clusterStatus";
import type { Finding } from "../findings";
import { inOrder } from "../findings";
import { type Machine, machinesOf, oncePerMachine } from "../machines";
import {
    headingOf,
    machineRow,
    networkLines,
    portLines,
    supportLines,
    systemRows,
    systemTitles,
    titles,
} from "../statusInWords";
import { drawTopology, escapeXml } from "./topology";

/** Renders the status as one HTML page that loads nothing else. @param time when the hosts were asked */
export function pageOf(status: ClusterStatus, problems: Map<string, Finding[]>, time: Date): string {
    const cells = (values: string[], tag: string) =>
        values.map((value) => `<${tag}>${escapeXml(value)}</${tag}>`).join("");
    const row = (machine: Machine): string => `<tr class="${machine.level}">${cells(machineRow(machine), "td")}</tr>`;
    const systems = systemRows(machinesOf(status, problems)).map((values) => `<tr>${cells(values, "td")}</tr>\n`);
    const found = inOrder(oncePerMachine(status, problems)).map(
        ({ name, level, words, advice }) =>
            `<li class="${level}">${name && `<b>${escapeXml(name)}</b> `}${escapeXml(words)}<small>${escapeXml(advice)}</small></li>`,
    );
    return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escapeXml(status.stack)}</title>
<style>
:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
body { max-width: 1000px; margin: 2rem auto; padding: 0 1rem; background: light-dark(#fff, #0d1117); color: light-dark(#1f2328, #f0f6fc) }
h1 { font-size: 1.2rem } svg { width: 100%; margin: 1rem 0 } ul { padding: 0; list-style: none }
li { padding: .4rem .8rem; margin: .4rem 0; border-left: 4px solid } li.red { border-color: #cf222e } li.yellow { border-color: #bf8700 }
small { display: block; opacity: .75 } table { width: 100%; border-collapse: collapse } th, td { text-align: left; padding: .25rem .5rem }
td { border-top: 1px solid light-dark(#d0d7de, #3d444d) }
tr.red td:nth-child(2) { color: light-dark(#cf222e, #f85149) } tr.yellow td:nth-child(2) { color: light-dark(#9a6700, #d29922) }
</style>
<h1>${escapeXml(headingOf(status))}</h1>
${[...supportLines(status), ...networkLines(status), ...portLines(status)].map((line) => `<p>${escapeXml(line)}</p>\n`).join("")}<ul>
${found.join("\n")}
</ul>
${drawTopology(status, problems)}
<table>
<tr>${cells(titles, "th")}</tr>
${machinesOf(status, problems).map(row).join("\n")}
</table>
${systems.length > 0 ? `<br>\n<table>\n<tr>${cells(systemTitles, "th")}</tr>\n${systems.join("")}</table>\n` : ""}<p><small>${time.toISOString().slice(0, 19)}Z</small></p>
</html>
`;
}
