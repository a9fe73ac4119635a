import type { ClusterPlan } from "../../config/clusterPlan";
import type { FileText } from "../../config/files/decode";
import { download } from "../../config/files/download";
import { FileError, orFileError } from "../../config/files/fileError";
import { type KubernetesObject, readManifest } from "../../config/files/readManifest";
import { readText } from "../../config/files/readText";
import { ConfigError } from "../../config/validation/configError";
import { inNamespace } from "./manifestNamespace";
import { withoutNulls } from "./withoutNulls";

export interface LoadedManifest {
    objects: KubernetesObject[];
}

/**
 * Reads a manifest from its file or URL. The checks of the configuration download nothing, so that commands such as
 * `status` work without the URL.
 * @param path of the setting, and the name of the cluster, for error messages
 * @param adapt changes the objects, or throws a FileError
 * @throws ConfigError
 */
export function loadManifest(
    place: string,
    path: string,
    cluster?: string,
    adapt = (objects: KubernetesObject[], _: FileText) => objects,
): LoadedManifest {
    return loadFile(place, path, cluster, (file) => ({ objects: adapt(readManifest(file).map(withoutNulls), file) }));
}

/** Reads a setting's file or URL. @throws ConfigError, also if `parse` throws a FileError */
export function loadFile<Content>(
    place: string,
    path: string,
    cluster: string | undefined,
    parse: (file: FileText) => Content,
): Content {
    const content = orFileError(() => parse(place.startsWith("https://") ? download(place) : readText(place)));
    if (content instanceof FileError) {
        throw new ConfigError([{ path, words: content.message }], cluster);
    }
    return content;
}

/** The manifests in `addons`, by the add-on's name. */
export function addonManifests({ addons }: ClusterPlan, cluster?: string): Map<string, LoadedManifest> {
    return new Map(
        addons.flatMap(({ name, manifest, namespace }, index) => {
            const adapt = (objects: KubernetesObject[]): KubernetesObject[] =>
                namespace ? inNamespace(objects, namespace) : objects;
            return manifest
                ? [[name, loadManifest(manifest, `cluster.addons[${index}].manifest`, cluster, adapt)]]
                : [];
        }),
    );
}
