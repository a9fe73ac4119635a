import { join } from "node:path";
import { hostArchitecture } from "../../../toolchain/kubernetes/architecture";
import { composeImage, layerOf } from "../../../toolchain/kubernetes/ociImage";
import { fileEntry } from "../../../toolchain/kubernetes/tar";
import { pieceFolder } from "../../../toolchain/locate";

/** The add-on with its chart from the toolchain's piece `addons`. */
export function withBuiltChart(addon) {
    const chart = join(pieceFolder("addons"), "charts", addon.name);
    return { ...addon, chart, repository: undefined, version: undefined };
}

/** The images have the names that the charts in the modules have by default. */
export function metricsServerImage() {
    return image("registry.k8s.io/metrics-server/metrics-server:v0.8.1", "metrics-server");
}

export function certManagerImages() {
    return ["controller", "webhook", "cainjector", "startupapicheck"].map((part) =>
        image(`quay.io/jetstack/cert-manager-${part}:v0.0.0`, "cert-manager", part),
    );
}

async function image(name, program, ...args) {
    return composeImage({
        name,
        architecture: hostArchitecture(),
        created: "2026-01-01T00:00:00Z",
        config: { Entrypoint: [`/${program}`, ...args], User: "1000" },
        layers: [await layerOf([fileEntry(program, join(pieceFolder("addons"), "bin", program), 0o755)])],
    });
}
