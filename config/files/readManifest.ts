import type { FileText } from "./decode";
import { errorAt, FileError } from "./fileError";
import { readYaml } from "./readYaml";
import { isTree } from "./tree";

/** A Kubernetes object of a manifest. */
export interface KubernetesObject {
    apiVersion: string;
    kind: string;
    metadata: {
        name: string;
        generateName?: string;
        namespace?: string;
        labels?: Record<string, string>;
        annotations?: Record<string, string>;
    };
    [field: string]: unknown;
}

type Path = (string | number)[];
type Fail = (path: Path, cause: string) => FileError;

/** By their text. A run checks its configuration several times, and a large manifest takes seconds to parse. */
const parsed = new Map<string, KubernetesObject[]>();

/**
 * Returns the objects that `kubectl apply` would leave of a manifest.
 * @throws FileError if it is broken or has no object: its previous objects would be deleted from the cluster
 */
export function readManifest(file: FileText): KubernetesObject[] {
    const objects = parsed.get(file.text) ?? objectsOf(file);
    parsed.set(file.text, objects);
    return objects;
}

function objectsOf(file: FileText): KubernetesObject[] {
    const objects = readYaml(file, { of: "kubernetes", allowsDuplicateKeys: true }).flatMap(({ value, lineOf }) =>
        flattened(value, [], (path, cause) => errorAt(file.source, lineOf(path), cause)),
    );
    if (objects.length === 0) {
        throw new FileError(
            `${file.source} has no Kubernetes object; did the command that wrote it fail? To install nothing, set cni: none, or remove the add-on from the list`,
        );
    }
    return [...new Map(objects.map((object) => [identityOf(object), object])).values()];
}

function identityOf({ apiVersion, kind, metadata }: KubernetesObject): string {
    return JSON.stringify([apiVersion, kind, metadata.namespace, metadata.name, metadata.generateName]);
}

/** Returns an object, or the items of a list. Those of a RoleList need not say that they are Roles. */
function flattened(value: unknown, path: Path, fail: Fail): KubernetesObject[] {
    if (!isTree(value)) {
        throw fail(path, "is not a Kubernetes object (a mapping with apiVersion, kind and metadata)");
    }
    const { apiVersion, kind, items } = value;
    if (typeof kind === "string" && kind.endsWith("List") && (Array.isArray(items) || items === null)) {
        const implied = kind === "List" ? {} : { apiVersion, kind: kind.replace(/List$/, "") };
        return (items ?? []).flatMap((item: unknown, index: number) =>
            flattened(isTree(item) ? { ...implied, ...item } : item, [...path, "items", index], fail),
        );
    }
    const metadata = isTree(value.metadata) ? value.metadata : {};
    const required = { apiVersion, kind, "metadata.name": metadata.name ?? metadata.generateName };
    for (const [field, given] of Object.entries(required)) {
        if (typeof given !== "string" || given === "") {
            const cause = given === undefined ? `it has no ${field}` : `its ${field} is empty or not text`;
            throw fail([...path, ...field.split(".")], `is not a Kubernetes object: ${cause}`);
        }
    }
    for (const field of ["labels", "annotations"]) {
        if (!isTree(metadata[field] ?? {})) {
            throw fail([...path, "metadata", field], `metadata.${field} is not a mapping (key: value)`);
        }
    }
    return [value as KubernetesObject];
}
