import { type ClusterStatus, type HostStatus, networkParts } from "../../components/hostReport/clusterStatus";
import type { Finding } from "../findings";
import { worstOf } from "../findings";
import { partInWords, stateOf } from "../statusInWords";

/** Pixels. */
const width = 960;
const box = { height: 62, gap: 16, widest: 220 };
const rowGap = 44;
const tile = { size: 18, gap: 6 };
/** With more workers, each is a small square without a name. */
const namedWorkers = 15;

interface Box {
    x: number;
    y: number;
    width: number;
}

/**
 * Draws the cluster: endpoint, load balancers, masters, external etcd, workers, pod network, from top to bottom. Colors
 * follow the theme of the viewer. The title of each host (a tooltip) has its problems.
 * @returns an SVG document
 */
export function drawTopology(status: ClusterStatus, problems: Map<string, Finding[]>): string {
    const of = (role: HostStatus["role"]) => status.hosts.filter((host) => host.role === role);
    const parts: string[] = [];
    let y = box.height + rowGap;
    const place = (hosts: HostStatus[]): Box[] => {
        const places = rowOf(hosts.length, y);
        parts.push(...hosts.map((host, index) => drawHost(host, places[index], problems.get(host.name))));
        y += hosts.length > 0 ? box.height + rowGap : 0;
        return places;
    };
    const [top] = rowOf(1, 0);
    const network = networkParts(status);
    const ofNetwork = new Set(network.flatMap((part) => part.problems.map(({ words }) => words)));
    const others = problems.get("")?.filter(({ words }) => !ofNetwork.has(words));
    parts.push(drawBox(top, worstOf(others), "endpoint", [status.endpoint], titleOf(status.endpoint, others)));
    const balancers = place(of("load-balancer"));
    const masters = place(of("master"));
    const holder = of("load-balancer").findIndex(({ loadBalancer }) => loadBalancer?.hasVirtualIp);
    const above = balancers.length > 0 ? balancers : [top];
    const entrances = holder === -1 ? balancers : [balancers[holder]];
    const lines = [...linesBetween([top], entrances), ...linesBetween(above, masters)];
    const members = place(of("etcd"));
    lines.push(...linesBetween(masters, members));
    const workers = of("worker");
    if (workers.length <= namedWorkers) {
        for (let first = 0; first < workers.length; first += 5) {
            place(workers.slice(first, first + 5));
        }
    } else {
        const tiles = drawTiles(workers, y, problems);
        parts.push(tiles.drawn);
        y += tiles.height + rowGap;
    }
    for (const [index, at] of rowOf(network.length, y).entries()) {
        const { name, problems: found } = network[index];
        parts.push(drawBox(at, worstOf(found), name, [partInWords(network[index])], titleOf(name, found)));
    }
    y += network.length > 0 ? box.height + rowGap : 0;
    const height = y - rowGap + 2;
    return [
        `<svg xmlns="http://www.w3.org/2000/svg" viewBox="-1 -1 ${width + 2} ${height}" role="img" aria-label="Topology of the cluster">`,
        `<style>${style}</style>`,
        ...lines,
        ...parts,
        "</svg>",
    ].join("\n");
}

const style = `
text { font: 12px system-ui, sans-serif; fill: #57606a } .name { font-weight: 600; font-size: 14px; fill: #1f2328 }
rect { fill: #f6f8fa; stroke-width: 1.5 } line { stroke: #d0d7de; stroke-width: 1.5 }
.green rect { stroke: #1a7f37 } .yellow rect { stroke: #bf8700; fill: #fff8c5 } .red rect { stroke: #cf222e; fill: #ffebe9 }
@media (prefers-color-scheme: dark) {
text { fill: #9198a1 } .name { fill: #f0f6fc } rect { fill: #151b23 } line { stroke: #3d444d }
.green rect { stroke: #3fb950 } .yellow rect { stroke: #d29922; fill: #2e2409 } .red rect { stroke: #f85149; fill: #3c1618 }
}`;

/** Places for a number of boxes, in the middle of a row. */
function rowOf(count: number, y: number): Box[] {
    const each = Math.min(box.widest, (width - box.gap * (count - 1)) / count);
    const left = (width - each * count - box.gap * (count - 1)) / 2;
    return Array.from({ length: count }, (_, index) => ({ x: left + index * (each + box.gap), y, width: each }));
}

function linesBetween(upper: Box[], lower: Box[]): string[] {
    const middle = ({ x, width: own }: Box) => round(x + own / 2);
    return upper.flatMap((from) =>
        lower.map((to) => `<line x1="${middle(from)}" y1="${from.y + box.height}" x2="${middle(to)}" y2="${to.y}"/>`),
    );
}

function drawHost(host: HostStatus, place: Box, found: Finding[] | undefined): string {
    const { name, role, etcd, node, loadBalancer } = host;
    const kind = loadBalancer?.hasVirtualIp ? "has the virtual IP address" : role.replace("-", " ");
    const details = [kind, node?.version, etcd?.isLeader ? "etcd leader" : undefined];
    return drawBox(
        place,
        worstOf(found),
        name,
        [stateOf(host), details.filter(Boolean).join(" · ")],
        titleOf(name, found),
    );
}

function drawBox({ x, y, width: own }: Box, level: string, name: string, lines: string[], title: string): string {
    const text = (words: string, line: number, size: number, kind = "") =>
        `<text x="${round(x + own / 2)}" y="${y + 20 + line * 17}" text-anchor="middle"${kind}>${escapeXml(shortened(words, own / size))}</text>`;
    return [
        `<g class="${level}"><title>${escapeXml(title)}</title>`,
        `<rect x="${round(x)}" y="${y}" width="${round(own)}" height="${box.height}" rx="8"/>`,
        text(name, 0, 8, ' class="name"'),
        ...lines.map((line, index) => text(line, index + 1, 6.5)),
        "</g>",
    ].join("");
}

function drawTiles(hosts: HostStatus[], top: number, problems: Map<string, Finding[]>) {
    const step = tile.size + tile.gap;
    const columns = Math.min(hosts.length, Math.floor((width + tile.gap) / step));
    const left = (width - columns * step + tile.gap) / 2;
    const drawn = hosts.map(({ name }, index) => {
        const [x, y] = [left + (index % columns) * step, top + 24 + Math.floor(index / columns) * step];
        const title = escapeXml(titleOf(name, problems.get(name)));
        return `<g class="${worstOf(problems.get(name))}"><title>${title}</title><rect x="${round(x)}" y="${y}" width="${tile.size}" height="${tile.size}" rx="4"/></g>`;
    });
    const caption = `<text x="${width / 2}" y="${top + 12}" text-anchor="middle">${hosts.length} workers</text>`;
    return { drawn: [caption, ...drawn].join("\n"), height: 24 + Math.ceil(hosts.length / columns) * step };
}

function titleOf(name: string, found: Finding[] = []): string {
    return [name, ...found.map(({ words }) => words)].join("\n");
}

function shortened(words: string, characters: number): string {
    return words.length <= characters ? words : `${words.slice(0, Math.max(1, Math.floor(characters) - 1))}…`;
}

const round = (value: number) => Math.round(value * 10) / 10;

/** Escapes text for HTML and SVG. */
export function escapeXml(text: string): string {
    return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}
