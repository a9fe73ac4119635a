import { strict as assert } from "node:assert";
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { projectFolder } from "../../toolchain/projectState";

/** These use the phases, and so stand above them, unlike the rest of their folder. */
const list = "the component and its order";
const aboveThePhases = /^components\/cluster\/(cluster|clusterOutputs|order)\.ts$/;

/** Folders of the program. A file imports only from its own folder and from folders on lower lines. */
const order = [
    ["."],
    ["components"],
    [list],
    ["components/cluster/phases"],
    ["components/cluster/work"],
    ["components/cluster/run.ts"],
    ["components/cluster/plan"],
    ["components/cluster"],
    ["components/hostReport"],
    ["components/loadBalancer", "components/etcd", "components/addons", "components/adoption"],
    ["components/nodes"],
    ["components/pki", "components/machines", "components/workloads"],
    ["components/ssh"],
    ["components/hostFiles"],
    ["components/migrations"],
    ["components/state"],
    ["components/pulumi", "config/ssh"],
    ["config"],
    ["config/validation"],
    ["config/defaults"],
    ["config/schema", "config/kubernetesReleases"],
    ["config/files"],
];

interface Import {
    file: string;
    /** Path as written in the import. */
    from: string;
}

describe("imports", () => {
    const files = [
        "index.ts",
        ...["components", "config"].flatMap((folder) => globSync(`${folder}/**/*.ts`, { cwd: projectFolder })),
    ];
    const imports: Import[] = files.flatMap((file) =>
        [...readFileSync(join(projectFolder, file), "utf8").matchAll(/(?:from|import) "([^"]+)"/g)].map(([, from]) => ({
            file,
            from,
        })),
    );
    const line = (folder: string) => order.findIndex((folders) => folders.includes(folder));
    const placeOf = (file: string) =>
        aboveThePhases.test(file) ? list : order.flat().includes(file) ? file : dirname(file);
    const folderOf = ({ file, from }: Import) => {
        const target = normalize(join(dirname(file), from));
        return files.includes(`${target}.ts`) ? placeOf(`${target}.ts`) : target;
    };

    it("follow the order of the folders, from the cluster down to the schema", () => {
        const upwards = imports.filter(({ file, from }) => {
            const [own, other] = [placeOf(file), folderOf({ file, from })];
            return from.startsWith(".") && own !== other && line(own) >= line(other);
        });
        assert.deepEqual(upwards, []);
    });

    it("have no loop, not even of types", () => {
        const free = new Set<string>();
        const visit = (file: string, path: string[]) => {
            assert.ok(!path.includes(file), [...path.slice(path.indexOf(file)), file].join(" imports "));
            for (const other of free.has(file) ? [] : importedBy(file)) {
                visit(other, [...path, file]);
            }
            free.add(file);
        };
        for (const file of [...files, "cli/main.ts", "package/plugin.ts"]) {
            visit(file, []);
        }
        assert.ok(free.has("components/cluster/run.ts"));
    });

    it("do not include Pulumi or the file system in code that renders host files", () => {
        const impure = imports.filter(
            ({ file, from }) => file.startsWith("components/hostFiles/") && /^(@pulumi|node:fs)/.test(from),
        );
        assert.deepEqual(impure, []);
    });

    it("do not lead from one command to another", () => {
        const commandOf = (file: string) => /^cli\/(?!stack\/)(\w+)\//.exec(file)?.[1];
        const crossing = globSync("cli/**/*.ts", { cwd: projectFolder })
            .filter((file) => file !== "cli/program.ts")
            .flatMap((file) =>
                importedBy(file)
                    .filter((other) => commandOf(other) && commandOf(other) !== commandOf(file))
                    .map((other) => `${file} imports ${other}`),
            );
        assert.deepEqual(crossing, []);
    });

    it("do not lead from shipped code to the tools of a clone", () => {
        const shipped = new Set([...files, "cli/main.ts", "package/plugin.ts"]);
        for (const file of shipped) {
            for (const other of importedBy(file)) {
                // The command `bundle` shares the toolchain's downloads.
                const ofClone = /^(cli\/bundle|toolchain)\//.test(file)
                    ? /^(lab|test|bench)\//
                    : /^(toolchain|lab|test|bench)\//;
                assert.doesNotMatch(other, ofClone, `${file} imports ${other}`);
                shipped.add(other);
            }
        }
        assert.ok(shipped.has("cli/recover/restore.ts"));
    });
});

/** The TypeScript files of the project that a file imports or requires. */
function importedBy(file: string): string[] {
    return [...readFileSync(join(projectFolder, file), "utf8").matchAll(/(?:from |import |require\()"(\.[^"]+)"/g)]
        .map(([, from]) => `${join(dirname(file), from)}.ts`)
        .filter((other) => existsSync(join(projectFolder, other)));
}
