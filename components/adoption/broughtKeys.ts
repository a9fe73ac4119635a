import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { Tree } from "../../config/files/tree";
import { hasOwnEncryption } from "../../config/validation/encryption";
import type { BroughtKeys } from "../hostFiles/encryptionConfiguration";
import { keysOfProviders } from "../hostFiles/keyRing";
import { pathsOf } from "./namedFiles";
import { extrasIn, filesOfStack } from "./stackSettings";
import { parseEdited } from "./staticPod";

/**
 * Returns the encryption keys that an adopted cluster has from its own EncryptionConfiguration. Old snapshots need them after that
 * has left the stack file.
 * @param stored those in the state
 * @param isDecrypted whether the phase `decrypt` has got to its end
 * @throws RunError if the API servers would lose them, or `encryption` cannot continue from them
 */
export function broughtKeys(plan: ClusterPlan, stored?: BroughtKeys, isDecrypted = false): BroughtKeys | undefined {
    const { encryption } = plan;
    // The state records it with the next phase, so that a second run of this one changes nothing.
    const former = stored && isDecrypted && encryption?.rotate !== "decrypt" ? { ...stored, areInUse: false } : stored;
    if (!encryption) {
        if (plan.adoption && former?.areInUse && !("identity" in former.providers[0]) && !hasOwnEncryption(plan)) {
            throw new pulumi.RunError(
                "The cluster's data is encrypted, but the stack has neither the argument encryption-provider-config nor the setting encryption. API servers could not read it. Put back what you have removed, or see docs/adopting.md, Replace a hand-made encryption key.",
            );
        }
        const configured = configuredKeys(plan);
        return configured
            ? { ...configured, providers: [...configured.providers, ...retired(configured, former)] }
            : former;
    }
    if (former?.areInUse) {
        const { resources, providers } = former;
        if (!resources || providers.some((provider) => "kms" in provider)) {
            throw new pulumi.RunError(
                "cluster.encryption cannot continue from the cluster's own EncryptionConfiguration, which has a KMS provider or several groups of resources. Remove the setting, and put the file and its argument back.",
            );
        }
        if ([...resources].sort().join() !== [...encryption.resources].sort().join()) {
            throw new pulumi.RunError(
                `cluster.encryption.resources must be [${resources.join(", ")}], as in the cluster's own EncryptionConfiguration. Otherwise, API servers could not read all data.`,
            );
        }
    }
    return former;
}

/** The providers with keys that the user has removed from the file. */
function retired({ providers }: BroughtKeys, former?: BroughtKeys): Tree[] {
    const present = keysOfProviders(providers).map(({ secret }) => secret);
    return (former?.providers ?? []).filter((provider) =>
        keysOfProviders([provider]).some(({ secret }) => !present.includes(secret)),
    );
}

/** Those in the stack file. */
export function configuredKeys(plan: ClusterPlan): BroughtKeys | undefined {
    const apiServer = extrasIn(plan.kubeadm.clusterConfiguration, "kube-apiserver");
    const extraArgs = apiServer.extraArgs.filter(({ name }) => name === "encryption-provider-config");
    const text = pathsOf({ ...apiServer, extraArgs }, filesOfStack(plan)).at(-1)?.text;
    const groups = parseEdited(text).resources as { resources: string[]; providers: Tree[] }[] | undefined;
    return (
        groups && {
            ...(groups.length === 1 && { resources: groups[0].resources }),
            providers: groups.flatMap(({ providers }) => providers),
            areInUse: true,
        }
    );
}
