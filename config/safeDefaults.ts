import { keepsOwnSettings } from "./schema/adoption";
import type { ClusterConfig } from "./schema/cluster";
import { type EncryptionConfig, encryption } from "./schema/encryption";
import { minorOf } from "./schema/kubernetesVersions";
import { hasOwnAudit } from "./validation/audit";
import { ConfigError } from "./validation/configError";
import { hasOwnEncryption, oldestEncryptedMinor } from "./validation/encryption";

/** The settings that are on unless the configuration switches them off. */
export interface Protections {
    audit?: ClusterConfig["audit"];
    encryption?: EncryptionConfig;
}

/** What earlier runs have done to a cluster. */
export interface ClusterPast {
    /** No API server has run without encryption, so the first key can be used at once. */
    isNew: boolean;
    /** The last phase of `encryption` that has got to its end. */
    completed?: EncryptionConfig;
    /** The phase that the masters have got. */
    accepted?: EncryptionConfig;
    /** It is adopted, and no run with `adoption: managed` has got to its end. */
    isAdopted?: boolean;
    /** Its data is encrypted with keys that it had before its adoption. */
    usesBroughtKeys?: boolean;
}

/**
 * Returns the values for `audit` and `encryption` where the configuration has none.
 * @param config a valid one
 * @param past is called only if the result depends on it
 * @throws ConfigError if Secrets cannot be encrypted, and the configuration does not accept that
 */
export function safeDefaults(config: ClusterConfig, past: () => ClusterPast): Protections {
    if (keepsOwnSettings(config) || (config.adoption && past().isAdopted)) {
        return {};
    }
    const phase = config.encryption === undefined ? nextPhase(config, past()) : undefined;
    return {
        ...(config.audit === undefined && !hasOwnAudit(config) && { audit: "metadata" }),
        ...(phase && { encryption: phase }),
    };
}

/** In a running cluster, every API server must be able to read with a key before the first one writes with it. So that takes two runs. */
function nextPhase(
    config: ClusterConfig,
    { isNew, completed, accepted, usesBroughtKeys }: ClusterPast,
): EncryptionConfig | undefined {
    if (completed) {
        const { resources, generation, rotate } = completed;
        const staysInRotation = generation > 0 && rotate && rotate !== "decrypt";
        return { resources, generation: Math.max(generation, 1), ...(staysInRotation && { rotate }) };
    }
    if (accepted || usesBroughtKeys || hasOwnEncryption(config)) {
        return accepted;
    }
    if (minorOf(config.kubernetesVersion) < oldestEncryptedMinor) {
        const words = `is not set, so Secrets are to be encrypted, which needs Kubernetes 1.${oldestEncryptedMinor} or newer. Raise kubernetesVersion, or set 'encryption: false' to store them in plain text`;
        throw new ConfigError([{ path: "cluster.encryption", words }]);
    }
    return encryption.parse(isNew ? {} : { generation: 0, rotate: "read" });
}
