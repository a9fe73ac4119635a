import { createHash } from "node:crypto";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { FileText } from "../../config/files/decode";
import { FileError } from "../../config/files/fileError";
import { calico, calicoManifest } from "./calico";
import { type LoadedManifest, loadManifest } from "./loadManifest";

/** The manifest of the pod network: the user's, or Calico's. */
export type NetworkManifest = LoadedManifest;

/**
 * Reads the manifest from its file or URL; undefined if the cluster has none.
 * @param cluster name of the cluster, for error messages
 * @throws ConfigError
 */
export function networkManifest({ network }: ClusterPlan, cluster?: string): NetworkManifest | undefined {
    const { cni, cniSource } = network;
    if (cni === "calico") {
        return loadManifest(cniSource ?? calicoManifest.url, "cluster.network.cniSource", cluster, (objects, file) => {
            if (cniSource === undefined) {
                requirePinned(file);
            }
            return calico(objects, network);
        });
    }
    return typeof cni === "string" ? undefined : loadManifest(cni.manifest, "cluster.network.cni.manifest", cluster);
}

function requirePinned({ text, source }: FileText): void {
    if (createHash("sha256").update(text).digest("hex") !== calicoManifest.sha256) {
        throw new FileError(
            `${source} is not the file that this version knows (SHA-256 ${calicoManifest.sha256}); download it, read it, and set it as a file`,
        );
    }
}
