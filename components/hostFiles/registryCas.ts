import type { ClusterPlan } from "../../config/clusterPlan";
import { certificatesIn } from "../../config/files/readCertificates";
import { readGiven } from "../../config/schema/textOrFile";
import { type DeliveredFile, listFile } from "./delivery";
import { shortDigest } from "./shortDigest";

/** The CAs of registries as a setting of a host (hosts/lib/node/registry-cas.sh). Empty if there are none. */
export function registryCaSettings({ registryCas }: ClusterPlan): Record<string, string> {
    const words = Object.entries(registryCas).map(
        ([registry, given]) => `${registry}=${Buffer.from(certificatesIn(readGiven(given))).toString("base64")}`,
    );
    return words.length > 0 ? { REGISTRY_CAS: words.sort().join(" ") } : {};
}

/**
 * Nothing reads this file. A change makes the step run that configures containerd on an existing host. A cluster without
 * such CAs has it, too, because that step also sets `config_path`.
 */
export function registryCasDigest(plan: ClusterPlan): DeliveredFile {
    return listFile("registries", [shortDigest(JSON.stringify(registryCaSettings(plan)))]);
}
