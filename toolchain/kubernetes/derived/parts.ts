import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type GoPart, goParts } from "../goParts";
import type { Release } from "../releases";

/** What is compiled for a derived bundle. */
export interface DerivedParts {
    /** Absent if conda-forge provides it. */
    kubernetes?: GoPart;
    others: GoPart[];
}

export function derivedParts(release: Release): DerivedParts {
    const { etcdBefore, condaForge } = release;
    const etcds = [release.etcd, ...(etcdBefore ? [etcdBefore.version] : [])];
    return {
        kubernetes: condaForge ? undefined : partOf(release, "kubernetes"),
        others: [
            withoutClouds(partOf(release, "coredns")),
            ...etcds.map((etcd) => partOf({ ...release, etcd }, "etcd")),
            partOf(release, "pause"),
        ],
    };
}

function partOf(release: Release, name: string): GoPart {
    const part = goParts(release).find(({ module }) => basename(module).startsWith(name));
    if (!part) {
        throw new Error(`goParts.ts has no part called ${name}.`);
    }
    return part;
}

const corednsModule = "github.com/coredns/coredns";

/** Plugins for other services than Kubernetes. Their SDKs are most of what CoreDNS compiles. */
const omittedPlugins = ["azure", "clouddns", "etcd", "nomad", "route53", "trace"];

function withoutClouds(coredns: GoPart): GoPart {
    return {
        ...coredns,
        cpuSeconds: 90,
        imports: coredns.packages,
        packages: ["."],
        renamed: { [basename(coredns.module)]: "coredns" },
        async writeMain(cwd, workshop) {
            await workshop.go(["mod", "download", corednsModule], { cwd });
            const source = await workshop.goOutput(["list", "-m", "-f", "{{.Dir}}", corednsModule], { cwd });
            const plugins = readFileSync(join(source, "core/plugin/zplugin.go"), "utf8").match(/_ "[^"]+"/g) ?? [];
            const kept = plugins.filter((line) => !omittedPlugins.some((name) => line.endsWith(`/${name}"`)));
            const imports = [...kept, `"${corednsModule}/coremain"`].map((line) => `import ${line}\n`).join("");
            writeFileSync(join(cwd, "main.go"), `package main\n\n${imports}\nfunc main() { coremain.Run() }\n`);
        },
    };
}
