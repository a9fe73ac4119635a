import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { RpmPackage } from "./rpmPackages";

/** Locations of a repository's parts, relative to its address. */
export interface RpmLayout {
    packages: string;
    key: string;
}

export const rpmLayouts = {
    kubernetes: { packages: "x86_64", key: "repodata/repomd.xml.key" },
    docker: { packages: "Packages", key: "../../../gpg" },
    distribution: { packages: "Packages", key: "key" },
} satisfies Record<string, RpmLayout>;

/**
 * Creates a repository of signed packages, with a new key. Needs root.
 * @param work folder that the tools can see; `folder` is relative to it
 * @param tools a Debian tree with rpmbuild and createrepo_c, so that this machine needs neither
 */
export function makeRpmRepository(
    tools: string,
    work: string,
    folder: string,
    layout: RpmLayout,
    content: RpmPackage[],
): void {
    const build = join(work, "rpm-build");
    for (const each of content) {
        writeSources(each, join(build, each.name));
    }
    const script = join(__dirname, "rpmRepository.sh");
    const alone = ["--mount", "--net", "--pid", "--fork", "--kill-child"];
    execFileSync("unshare", [...alone, "bash", script, tools, work, folder, layout.packages, layout.key], {
        stdio: "pipe",
    });
    rmSync(build, { recursive: true });
}

function writeSources(each: RpmPackage, folder: string): void {
    const place = (path: string): string => {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        return join(folder, path);
    };
    for (const [path, from] of Object.entries(each.programs)) {
        copyFileSync(from, place(`root/${path}`));
        chmodSync(place(`root/${path}`), 0o755);
    }
    for (const [path, content] of Object.entries(each.files)) {
        writeFileSync(place(`root/${path}`), content, { mode: 0o644 });
    }
    writeFileSync(place("package.spec"), specOf(each));
}

function specOf({ name, version, programs, files, configs, installed, upgraded, ...relations }: RpmPackage): string {
    const [upstream, release] = version.split("-");
    return [
        ...[`Name: ${name}`, `Version: ${upstream}`, `Release: ${release}`, `Summary: ${name}`, "License: none"],
        "AutoReqProv: no",
        ...Object.entries(relations).flatMap(([field, values]) => values.map((value) => `${field}: ${value}`)),
        ...["%description", name],
        ...(installed ? ["%post", `if [ $1 -eq 1 ]; then ${installed} || :; fi`] : []),
        ...(upgraded ? ["%postun", `if [ $1 -ge 1 ]; then ${upgraded} || :; fi`] : []),
        "%files",
        ...Object.keys({ ...programs, ...files }).map(
            (path) => `${configs.includes(path) ? "%config(noreplace) " : ""}/${path}`,
        ),
        "",
    ].join("\n");
}
