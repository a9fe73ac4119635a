import { factsOf, isListed, recordedAfter } from "../kubernetesReleases/releaseFacts";
import type { CompleteClusterConfig } from "../schema/cluster";
import { minorOf } from "../schema/kubernetesVersions";
import type { Mistake } from "./configError";
import { namedSettings } from "./namedSettings";

/**
 * Finds arguments and feature gates that only a later Kubernetes version has, such as those left over in a rollback. Their
 * component would not start. etcd is not judged, because patch releases of Kubernetes bring newer versions of it.
 */
export function laterSettings(config: CompleteClusterConfig): Mistake[] {
    const minor = minorOf(config.kubernetesVersion);
    const present = factsOf(minor);
    if (!present) {
        return [];
    }
    return namedSettings(config)
        .filter(({ name, topic }) => topic !== "arguments of etcd" && !isListed(name, present[topic]))
        .flatMap((setting) => {
            const { path, name, topic } = setting;
            const first = recordedAfter(minor).find((later) => isListed(name, factsOf(later)?.[topic]));
            const what = "component" in setting ? `argument ${name} of ${setting.component}` : `feature gate ${name}`;
            const words = `Kubernetes 1.${minor} has no ${what}, which is new in 1.${first}; remove it`;
            return first ? [{ path, words, comparedWith: ["cluster.kubernetesVersion"] }] : [];
        });
}
