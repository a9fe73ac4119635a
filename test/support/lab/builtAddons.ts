import { join } from "node:path";
import { addonImage } from "../../../lab/exampleImages";
import { pieceFolder } from "../../../toolchain/locate";

/** The add-on with its chart from the toolchain's piece `addons`. */
export function withBuiltChart(addon) {
    const chart = join(pieceFolder("addons"), "charts", addon.name);
    return { ...addon, chart, repository: undefined, version: undefined };
}

export function metricsServerImage() {
    return addonImage("registry.k8s.io/metrics-server/metrics-server:v0.8.1", "metrics-server");
}
