import { cpSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { build, type Plugin } from "esbuild";
import { projectFolder } from "../toolchain/projectState";

/** Files that the program reads while it runs. */
export const data: string[] = ["hosts", "config/kubernetesReleases", "components/nodes/upgradeGate.sh"];

/** Copies files and folders of the project to the same paths below `folder`, without TypeScript. */
export function copy(paths: string[], folder: string): void {
    for (const path of paths) {
        cpSync(join(projectFolder, path), join(folder, path), {
            recursive: true,
            filter: (file) => !file.endsWith(".ts"),
        });
    }
}

/**
 * Bundles a program and its modules in one JavaScript file. It finds scripts and data at the same paths as in the
 * project, below `folder`.
 * @param entry path of the program in the project
 * @param output path of the file below `folder`
 * @param packages whether npm packages are bundled, too, or are installed beside it
 * @returns the folders of the bundled npm packages, relative to the project
 */
export async function bundle(
    entry: string,
    folder: string,
    output: string,
    packages: "bundle" | "external",
): Promise<string[]> {
    const { metafile } = await build({
        absWorkingDir: projectFolder,
        entryPoints: [entry],
        outfile: join(folder, output),
        bundle: true,
        packages,
        platform: "node",
        target: "node26",
        minifyWhitespace: packages === "bundle",
        metafile: true,
        logLevel: "error",
        // Optional parts of ssh2 that are compiled for one system.
        external: ["cpu-features", "*.node"],
        // The bundle names its modules by their paths, which must not depend on where the packages really are.
        preserveSymlinks: true,
        plugins: [ownFolders(relative(dirname(output), ".") || "."), withoutTypeScript],
    });
    const folders = Object.keys(metafile.inputs).flatMap(
        (path) => /.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [],
    );
    return [...new Set(folders)].sort();
}

/** Replaces `__dirname` with the place that the module has in the project. @param root path from the bundle */
function ownFolders(root: string): Plugin {
    return {
        name: "own folders",
        setup({ onLoad }) {
            onLoad({ filter: /\.ts$/ }, ({ path }) => {
                const folder = join(root, relative(projectFolder, dirname(path)));
                const place = `require("node:path").join(__dirname, ${JSON.stringify(folder)})`;
                return { contents: readFileSync(path, "utf8").replaceAll("__dirname", place), loader: "ts" };
            });
        },
    };
}

/** The Pulumi SDK loads the compiler to serialize functions, which this program never does. */
const withoutTypeScript: Plugin = {
    name: "without TypeScript",
    setup({ onLoad }) {
        onLoad({ filter: /@pulumi\/pulumi\/typescript-shim\.js$/ }, () => ({ contents: "" }));
    },
};

/** Returns the licenses of npm packages, which must accompany a copy. @param folders relative to the project */
export function licensesOf(folders: string[]): string {
    const texts = folders.map((path) => {
        const folder = join(projectFolder, path);
        const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
        const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
        return [`${name} ${version} (${license})`, ...files.map((file) => readFileSync(join(folder, file), "utf8"))];
    });
    return texts.map((lines) => lines.join("\n\n")).join(`\n\n${"=".repeat(80)}\n\n`);
}
