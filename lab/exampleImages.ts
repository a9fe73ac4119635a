import { readFileSync } from "node:fs";
import { join } from "node:path";
import { hostArchitecture } from "../toolchain/kubernetes/architecture";
import { composeImage, type Image, layerOf, type RunConfig } from "../toolchain/kubernetes/ociImage";
import { fileEntry, type TarEntry } from "../toolchain/kubernetes/tar";
import { pieceFolder } from "../toolchain/locate";
import { traefik } from "../toolchain/traefik";

/** The examples use BusyBox by these names. Flannel's image, which every node has, contains it. */
export const busyboxNames: string[] = ["1.37.0", "1.37.0-musl"].map((tag) => `docker.io/library/busybox:${tag}`);

/** conda-forge's build uses no library, but is position-independent, and so needs the loader that it names. */
export function traefikImage(): Promise<Image> {
    const program = join(pieceFolder("traefik"), "bin/traefik");
    const [loader] = /\/lib\w*\/ld-linux[\w.-]+/.exec(
        readFileSync(program).toString("latin1", 0, 8192),
    ) as RegExpExecArray;
    return imageOf(`docker.io/library/traefik:v${traefik.version}`, { Entrypoint: ["/traefik"] }, [
        fileEntry("traefik", program, 0o755),
        fileEntry(loader.slice(1), loader, 0o755),
    ]);
}

export function certManagerImages(): Promise<Image>[] {
    return ["controller", "webhook", "cainjector", "startupapicheck"].map((part) =>
        addonImage(`quay.io/jetstack/cert-manager-${part}:v0.0.0`, "cert-manager", part),
    );
}

/** @param name the one that the chart in the piece `addons` has by default */
export function addonImage(name: string, program: string, ...args: string[]): Promise<Image> {
    return imageOf(name, { Entrypoint: [`/${program}`, ...args], User: "1000" }, [
        fileEntry(program, join(pieceFolder("addons"), "bin", program), 0o755),
    ]);
}

async function imageOf(name: string, config: RunConfig, files: TarEntry[]): Promise<Image> {
    const layers = [await layerOf(files)];
    return composeImage({ name, architecture: hostArchitecture(), created: "2026-01-01T00:00:00Z", config, layers });
}
