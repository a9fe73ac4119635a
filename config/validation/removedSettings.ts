import { factsOf, isListed, type ReleaseFacts, recordedBefore } from "../kubernetesReleases/releaseFacts";
import type { CompleteClusterConfig } from "../schema/cluster";
import { minorOf } from "../schema/kubernetesVersions";
import type { Mistake } from "./configError";
import { type NamedSetting, namedSettings } from "./namedSettings";

/**
 * Finds arguments and feature gates that an earlier Kubernetes version had, and the configured one does not have. Their
 * component would not start. Names that no recorded version had are not judged.
 */
export function removedSettings(config: CompleteClusterConfig): Mistake[] {
    const minor = minorOf(config.kubernetesVersion);
    const present = factsOf(minor);
    if (!present) {
        return [];
    }
    const before = recordedBefore(minor).map((earlier) => factsOf(earlier) ?? {});
    return namedSettings(config).flatMap((setting) => {
        const fault = faultOf(setting, present, before);
        const words = `Kubernetes 1.${minor} ${fault}`;
        return fault ? [{ path: setting.path, words, comparedWith: ["cluster.kubernetesVersion"] }] : [];
    });
}

function faultOf(setting: NamedSetting, present: ReleaseFacts, before: ReleaseFacts[]): string | undefined {
    const { name, topic } = setting;
    const isRemoved = !isListed(name, present[topic]) && before.some((facts) => isListed(name, facts[topic]));
    if ("component" in setting) {
        const words = `has no argument ${name} of ${setting.component} any more; ${successor(name, present[topic])}`;
        return isRemoved ? words : undefined;
    }
    const [wanted, opposite] = setting.isOn ? ["on", "off"] : ["off", "on"];
    if (present[topic].includes(`${name} (always ${opposite})`)) {
        return `cannot switch ${name} ${wanted}; remove the feature gate`;
    }
    return isRemoved ? `has no feature gate ${name} any more; remove it` : undefined;
}

/** Arguments of etcd lost the prefix "experimental-" when they became stable, or became feature gates. */
function successor(name: string, present: string[]): string {
    const stable = name.replace(/^experimental-/, "");
    if (stable === name) {
        return "remove it";
    }
    return present.includes(stable) ? `use ${stable}` : "use a feature gate of etcd (feature-gates), or remove it";
}
