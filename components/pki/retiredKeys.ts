import type { EncryptionConfig } from "../../config/schema/encryption";
import { type BroughtKeys, generatedKey, keyOrder } from "../hostFiles/encryptionConfiguration";
import { type EncryptionKey, keysOfProviders, withoutRepeats } from "../hostFiles/keyRing";
import { revealed } from "../pulumi/markedSecrets";

/** Name of the Stash that has them, without that of the cluster. It is part of a URN: never change it. */
export const retiredKeysRecord = "retired-encryption-keys";

/**
 * Returns the encryption keys that the API servers no longer get, and that older snapshots need.
 * @param outputs of the cluster's resources in the last state, by their names
 */
export function retiredKeys(
    outputs: Map<string, Record<string, unknown>>,
    encryption: EncryptionConfig | false | undefined,
    brought?: BroughtKeys,
): EncryptionKey[] {
    const generations = encryption ? keyOrder(encryption) : [];
    const ofLastRun = [...outputs].flatMap(([name, { base64, input }]) => {
        const found = /^(?:recovered-)?encryption-key(?:-(\d+))?$/.exec(name);
        return found ? [{ generation: Number(found[1] ?? 1), secret: revealed(base64 ?? input) as string }] : [];
    });
    const retired = [
        ...((revealed(outputs.get(retiredKeysRecord)?.input) as EncryptionKey[] | undefined) ?? []),
        ...ofLastRun
            .filter(({ generation }) => !generations.includes(generation))
            .map(({ generation, secret }) => generatedKey(generation, secret)),
    ];
    // An adopted cluster's own keys are in the API servers' file for as long as there is one.
    const ofAdoption = !encryption && retired.length > 0 ? keysOfProviders(brought?.providers) : [];
    return withoutRepeats([...retired, ...ofAdoption]);
}
