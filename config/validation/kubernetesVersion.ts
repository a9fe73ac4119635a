import type { CompleteClusterConfig } from "../schema/cluster";
import { isCandidate, minorOf, testedMinors } from "../schema/kubernetesVersions";
import type { Mistake } from "./configError";

/** Refuses a release candidate from repositories: their packages have other version numbers, such as 1.38.0~rc.0. */
export function versionMistakes({ kubernetesVersion, packages }: CompleteClusterConfig): Mistake[] {
    return isCandidate(kubernetesVersion) && packages.source !== "bundle"
        ? [
              {
                  path: "cluster.kubernetesVersion",
                  words: `"${kubernetesVersion}" is a release candidate, which hosts can install only from a bundle; set packages.source to bundle, or use a release`,
                  comparedWith: ["cluster.packages"],
              },
          ]
        : [];
}

/** Warns about a release candidate, and about a minor version that is not tested. */
export function versionWarnings({ kubernetesVersion }: CompleteClusterConfig): string[] {
    const minor = minorOf(kubernetesVersion);
    const tested = testedMinors.map((one) => `1.${one}`).join(", ");
    return [
        ...(isCandidate(kubernetesVersion)
            ? [`${kubernetesVersion} is a release candidate; use it only for a cluster that you can lose`]
            : []),
        ...(testedMinors.includes(minor)
            ? []
            : [
                  `no test of kubeadm-ha has passed with a release of Kubernetes 1.${minor}; tested are ${tested} (docs/tested.md)`,
              ]),
    ].map((words) => `cluster.kubernetesVersion: ${words}`);
}
