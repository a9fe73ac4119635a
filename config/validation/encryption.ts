import { wasAdopted } from "../schema/adoption";
import type { ClusterConfig, CompleteClusterConfig } from "../schema/cluster";
import { minorOf } from "../schema/kubernetesVersions";
import { readGiven } from "../schema/textOrFile";
import type { Mistake } from "./configError";
import { kubeadmText, type Reach } from "./kubeadmTexts";
import { hasSecretAt } from "./secrets";
import { sayPath } from "./settingPath";

const path = "cluster.encryption";
const argument = "encryption-provider-config";
/** 1.34: the first version with the metric apiserver_encryption_config_controller_last_config_info. */
export const oldestEncryptedMinor = 34;

/** Finds settings that contradict the encryption of data in etcd. */
export function encryptionMistakes(config: CompleteClusterConfig): Mistake[] {
    const { encryption } = config;
    if (!encryption) {
        return [];
    }
    const { generation, rotate } = encryption;
    const mistakes: Mistake[] = [];
    if (generation === 0 && rotate !== "read" && rotate !== "write") {
        const words = 'is 0, which stands for plain text, and needs rotate: read; or set "encryption: false"';
        mistakes.push({ path: `${path}.generation`, words, comparedWith: [`${path}.rotate`] });
    }
    if (minorOf(config.kubernetesVersion) < oldestEncryptedMinor) {
        const words = `needs Kubernetes 1.${oldestEncryptedMinor} or newer, whose API servers report the keys that they use`;
        mistakes.push({ path, words, comparedWith: ["cluster.kubernetesVersion"] });
    }
    if (hasOwnEncryption(config, "inline")) {
        mistakes.push({
            path,
            words: `conflicts with ${argument} under cluster.kubeadm; ${wasAdopted(config) ? "see docs/adopting.md, Replace a hand-made encryption key" : "remove one of the two"}`,
            comparedWith: ["cluster.kubeadm"],
        });
    }
    return mistakes;
}

/** Whether the user passes an EncryptionConfiguration of their own to the API servers, in an argument or a patch. */
export function hasOwnEncryption(config: Pick<ClusterConfig, "kubeadm">, reach: Reach = "with files"): boolean {
    return kubeadmText(config, reach).includes(argument);
}

/** A conflict with an argument in a file is only a warning, because there are running clusters that have it. */
export function encryptionWarnings(config: CompleteClusterConfig): string[] {
    const conflict = `${path}: is on, but a file under cluster.kubeadm sets ${argument}, too. The API servers use only one of the two. Before you remove one, make sure that no data is encrypted with its keys`;
    return [
        ...(config.encryption && hasOwnEncryption(config) ? [conflict] : []),
        ...Object.entries(config.kubeadm.files)
            .filter(([, given]) => /^kind: *EncryptionConfiguration/m.test(readGiven(given).text))
            .filter(([name]) => !hasSecretAt(sayPath("cluster.kubeadm.files", [name])))
            .map(
                ([name]) =>
                    `cluster.kubeadm.files.${name} has encryption keys, which Pulumi's state contains in plain text. For a new cluster, use cluster.encryption instead.`,
            ),
    ];
}
