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
    /** Its first run is not complete, so the first key can be used at once. */
    isNew: boolean;
    /** The last phase of `encryption` that has got to its end. */
    completed?: EncryptionConfig;
    /** The phase that the masters have got. */
    accepted?: EncryptionConfig;
    /** What this run must leave as it is, even if that is off. */
    unchanged?: Protections;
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
    if (keepsOwnSettings(config) || (config.audit !== undefined && config.encryption !== undefined)) {
        return {};
    }
    const known = past();
    const wanted: Protections = {
        audit: hasOwnAudit(config) ? undefined : "metadata",
        encryption: config.encryption === undefined ? nextPhase(config, known) : undefined,
        ...known.unchanged,
    };
    return {
        ...(config.audit === undefined && wanted.audit && { audit: wanted.audit }),
        ...(config.encryption === undefined && wanted.encryption && { encryption: wanted.encryption }),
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
        const words = `is not set, so Secrets are to be encrypted, which needs Kubernetes 1.${oldestEncryptedMinor} or newer. To store them in plain text, set 'encryption: false', and remove that after an upgrade`;
        throw new ConfigError([{ path: "cluster.encryption", words }]);
    }
    return encryption.parse(isNew ? {} : { generation: 0, rotate: "read" });
}
