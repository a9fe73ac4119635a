import type { FileText } from "./decode";
import { errorAt } from "./fileError";
import { readYaml } from "./readYaml";
import { isTree, type Tree } from "./tree";

/** Returns the documents of a file with a chart's values. @throws FileError */
export function readValues(file: FileText): Tree[] {
    return readYaml(file, { of: "kubernetes", allowsDuplicateKeys: true }).map(({ value, lineOf }) => {
        if (!isTree(value)) {
            throw errorAt(file.source, lineOf(), "is not a mapping of values, such as 'replicas: 2'");
        }
        return value;
    });
}
