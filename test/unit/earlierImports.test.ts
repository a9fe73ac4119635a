import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { parse } from "yaml";
import { projectFolder } from "../../toolchain/projectState";

describe("import paths of earlier versions", () => {
    it("export the same values and types", () => {
        const list = readFileSync(join(projectFolder, "test", "earlier", "exports.yaml"), "utf8");
        const modules: Record<string, string[]> = parse(list);
        const program = withoutPackages(Object.keys(modules).map(fileOf));
        const missing = Object.entries(modules).flatMap(([module, names]) => {
            const present = exportsOf(program, fileOf(module));
            return present
                ? names.filter((name) => !present.includes(name)).map((name) => `${module}: ${name}`)
                : module;
        });
        assert.deepEqual(missing, []);
    });
});

function fileOf(module: string): string {
    return join(projectFolder, `${module}.ts`);
}

/** Parses the files and what they import from this project. The types of npm packages would take most of the time. */
function withoutPackages(files: string[]): ts.Program {
    const options: ts.CompilerOptions = { noLib: true, types: [], moduleResolution: ts.ModuleResolutionKind.Classic };
    return ts.createProgram(files, options);
}

/** Undefined if the file does not exist. */
function exportsOf(program: ts.Program, file: string): string[] | undefined {
    const checker = program.getTypeChecker();
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    return module && checker.getExportsOfModule(module).map(({ name }) => name);
}
