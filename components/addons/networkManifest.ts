import type { ClusterPlan } from "../../config/clusterPlan";
import { download } from "../../config/files/download";
import { FileError, orFileError } from "../../config/files/fileError";
import { type KubernetesObject, readManifest } from "../../config/files/readManifest";
import { readText } from "../../config/files/readText";
import { ConfigError } from "../../config/validation/configError";
import { maskedAbout } from "../../config/validation/secrets";

const path = "cluster.network.cni.manifest";

/** The user's manifest of the pod network. */
export interface NetworkManifest {
    objects: KubernetesObject[];
    warning?: string;
}

/**
 * Reads the manifest from its file or URL; undefined if the cluster has none. The checks of the configuration download
 * nothing, so that commands such as `status` work without the URL.
 * @param cluster name of the cluster, for error messages
 * @throws ConfigError
 */
export function networkManifest({ network: { cni } }: ClusterPlan, cluster?: string): NetworkManifest | undefined {
    if (typeof cni === "string") {
        return undefined;
    }
    const manifest = orFileError(() => {
        const file = cni.manifest.startsWith("https://") ? download(cni.manifest) : readText(cni.manifest);
        return { objects: readManifest(file), warning: file.garbled && `${path}: ${maskedAbout(path, file.garbled)}` };
    });
    if (manifest instanceof FileError) {
        throw new ConfigError([{ path, words: manifest.message }], cluster);
    }
    return manifest;
}
