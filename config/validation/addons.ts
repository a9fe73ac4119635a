import { existsSync } from "node:fs";
import { join } from "node:path";
import { Output } from "@pulumi/pulumi";
import { sayUrl } from "../files/download";
import { fullPath } from "../files/readText";
import { type AddonConfig, isLocalChart } from "../schema/addons";
import type { CompleteClusterConfig } from "../schema/cluster";
import type { Mistake } from "./configError";
import { isFile, manifestMistakes } from "./files";
import { sayPath } from "./settingPath";

/** Finds add-ons, also that of the network, whose settings contradict each other or name files that do not exist. */
export function addonMistakes({ addons, network }: CompleteClusterConfig): Mistake[] {
    return [
        ...networkAddonMistakes(network),
        ...addons.flatMap((addon, index) => {
            const path = `cluster.addons[${index}]`;
            const taken = addons.slice(0, index).map(({ name }) => name);
            const mistakes = sourceMistakes(addon, path);
            if (taken.includes(addon.name)) {
                mistakes.push({ path: `${path}.name`, words: `"${addon.name}" is the name of an earlier add-on` });
            }
            if (addon.name === "cilium" && network.cni === "cilium") {
                const words = '"cilium" is the release of cluster.network.cni; set its values in network.cniValues';
                mistakes.push({ path: `${path}.name`, words, comparedWith: ["cluster.network.cni"] });
            }
            return mistakes;
        }),
    ];
}

function sourceMistakes(addon: AddonConfig, path: string): Mistake[] {
    const { chart, manifest, repository, version } = addon;
    const comparedWith = [`${path}.chart`, `${path}.manifest`, `${path}.repository`];
    const unused = (settings: (keyof AddonConfig)[], words: string) =>
        settings
            .filter((setting) => addon[setting] !== undefined)
            .map((setting) => ({ path: `${path}.${setting}`, words: `${words}; remove it`, comparedWith }));
    const missing = (setting: string, words: string, example: string) => [
        { path: `${path}.${setting}`, words: `is missing; ${words}`, example, comparedWith },
    ];
    if (manifest !== undefined) {
        return [
            ...unused(["chart", "repository", "version", "namespace", "values"], "has no effect on a manifest"),
            ...manifestMistakes(`${path}.manifest`, manifest),
        ];
    }
    if (chart === undefined) {
        return missing("chart", "set a chart or a manifest", "./charts/storage");
    }
    const pinned = version ? [] : missing("version", "without it, any run could install a new one", "3.13.1");
    if (!isLocalChart(chart) && !chart.includes("://")) {
        const words = "set the repository that has this chart, or begin the path of a local chart with ./";
        return repository ? pinned : missing("repository", words, "https://kubernetes-sigs.github.io/metrics-server/");
    }
    return [
        ...chartMistakes(`${path}.chart`, chart),
        ...unused(["repository"], "has no effect on a chart with a path or a URL"),
        ...(chart.startsWith("oci://") ? pinned : unused(["version"], "has no effect on a folder or an archive")),
    ];
}

function networkAddonMistakes({ cni, cniSource, cniValues }: CompleteClusterConfig["network"]): Mistake[] {
    const path = "cluster.network.cniSource";
    if (cni === "cilium") {
        return cniSource === undefined ? [] : chartMistakes(path, cniSource);
    }
    if (cni === "calico") {
        const notPlain = Object.entries(cniValues ?? {})
            .filter(([, value]) => typeof value === "object" && !Output.isInstance(value))
            .map(([name]) => ({
                path: sayPath("cluster.network.cniValues", [name]),
                words: "is not text, a number or a boolean; Calico's values are environment variables of calico-node",
                example: "FELIX_LOGSEVERITYSCREEN: Warning",
                comparedWith: ["cluster.network.cni"],
            }));
        return [...(cniSource === undefined ? [] : manifestMistakes(path, cniSource)), ...notPlain];
    }
    return Object.entries({ cniSource, cniValues })
        .filter(([, value]) => value !== undefined)
        .map(([setting]) => ({
            path: `cluster.network.${setting}`,
            words: "has no effect unless cluster.network.cni is calico or cilium; remove it",
            comparedWith: ["cluster.network.cni"],
        }));
}

/** @param chart a path or a URL */
function chartMistakes(path: string, chart: string): Mistake[] {
    if (isLocalChart(chart)) {
        const exists = isFile(fullPath(chart)) || existsSync(join(fullPath(chart), "Chart.yaml"));
        const words = `${JSON.stringify(chart)} is neither an archive nor a folder with a Chart.yaml (paths are relative to the project)`;
        return exists ? [] : [{ path, words }];
    }
    const words = `${sayUrl(chart)} is neither a path that begins with ./ nor an https:// or oci:// URL; other URLs are refused, because the chart gets full rights in the cluster`;
    return /^(https|oci):\/\//.test(chart) ? [] : [{ path, words }];
}
