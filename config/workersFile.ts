import { errorAt, FileError, orFileError } from "./files/fileError";
import { readText } from "./files/readText";
import { readYaml, type YamlDocument } from "./files/readYaml";
import type { ClusterConfig } from "./schema/cluster";
import type { Mistake } from "./validation/configError";

/** Cluster with the workers of the stack and of the file. */
export interface ClusterWithWorkers {
    cluster?: ClusterConfig;
    /** What is wrong with the file as a whole. */
    mistakes: Mistake[];
    /** Returns a mistake of `cluster` with the file and the line, if it is about a worker from the file. */
    located(mistake: Mistake): Mistake;
}

type WorkerList = YamlDocument & { value: NonNullable<ClusterConfig["workers"]> };

/**
 * Appends the workers in the file to those in the stack. A file is needed for many workers, because Pulumi passes the
 * stack's configuration to the program in one environment variable, which is limited to 128 KiB.
 */
export function withWorkersOf(file: string | undefined, cluster: ClusterConfig | undefined): ClusterWithWorkers {
    const unchanged: ClusterWithWorkers = { cluster, mistakes: [], located: (mistake) => mistake };
    if (file === undefined || !cluster) {
        return unchanged;
    }
    const list = orFileError(() => read(file));
    if (list instanceof FileError) {
        return { ...unchanged, mistakes: [{ path: "workersFile", words: list.message }] };
    }
    const own = cluster.workers ?? [];
    // The schema reports a cluster or workers of another type.
    if (typeof cluster !== "object" || !Array.isArray(own)) {
        return unchanged;
    }
    return {
        cluster: { ...cluster, workers: [...own, ...list.value] },
        mistakes: [],
        located: (mistake) => located(mistake, file, list, own.length),
    };
}

function read(file: string): WorkerList {
    const text = readText(file);
    const [list, second] = readYaml(text, { of: "pulumi" });
    if (!list) {
        throw new FileError(`${text.source} is empty; for no workers, write []`);
    }
    if (!Array.isArray(list.value)) {
        throw new FileError(`${text.source} is not a list; it must have the form of cluster.workers`);
    }
    if (second) {
        throw errorAt(text.source, second.lineOf(), "begins a second document; remove the --- above it");
    }
    return list as WorkerList;
}

/** @param first index in cluster.workers of the file's first entry */
function located(mistake: Mistake, file: string, list: WorkerList, first: number): Mistake {
    const renamed = (text: string): string =>
        text.replace(/cluster\.workers\[(\d+)\]/g, (whole, index) =>
            Number(index) < first ? whole : `workersFile[${Number(index) - first}]`,
        );
    const [path, words] = [renamed(mistake.path), renamed(mistake.words)];
    if (path === mistake.path) {
        return { ...mistake, words };
    }
    const parts = [...path.matchAll(/\.([\w-]+)|\[(\d+|"(?:[^"\\]|\\.)*")\]/g)].map(
        ([, key, json]): string | number => key ?? JSON.parse(json),
    );
    return { ...mistake, path: `${path} (${JSON.stringify(file)}, line ${list.lineOf(parts)})`, words };
}
