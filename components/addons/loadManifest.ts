import type { ClusterPlan } from "../../config/clusterPlan";
import { type FileText, losesText } from "../../config/files/decode";
import { download } from "../../config/files/download";
import { FileError, orFileError } from "../../config/files/fileError";
import { type KubernetesObject, readManifest } from "../../config/files/readManifest";
import { readText } from "../../config/files/readText";
import { ConfigError, type Mistake } from "../../config/validation/configError";
import { maskedAbout } from "../../config/validation/secrets";

export interface LoadedManifest {
    objects: KubernetesObject[];
    warning?: string;
    /** Why a new cluster does not accept it. */
    mistake?: Mistake;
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
    const manifest = orFileError(() => {
        const file = place.startsWith("https://") ? download(place) : readText(place);
        const warning = file.garbled && `${path}: ${maskedAbout(path, file.garbled)}`;
        return {
            objects: adapt(readManifest(file), file),
            warning,
            ...(file.garbled && losesText(file) && { mistake: { path, words: file.garbled } }),
        };
    });
    if (manifest instanceof FileError) {
        throw new ConfigError([{ path, words: manifest.message }], cluster);
    }
    return manifest;
}

/** The manifests in `addons`, by the add-on's name. */
export function addonManifests({ addons }: ClusterPlan, cluster?: string): Map<string, LoadedManifest> {
    return new Map(
        addons.flatMap(({ name, manifest }, index) =>
            manifest ? [[name, loadManifest(manifest, `cluster.addons[${index}].manifest`, cluster)]] : [],
        ),
    );
}
