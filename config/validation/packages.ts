import type { CompleteClusterConfig } from "../schema/cluster";
import { minorOf } from "../schema/kubernetesVersions";
import type { Mistake } from "./configError";

/** Finds packages that cannot be trusted, and versions that do not fit the cluster. */
export function packageMistakes({ packages, kubernetesVersion }: CompleteClusterConfig): Mistake[] {
    if (packages.source === "bundle") {
        return packages.url.startsWith("http:") && !packages.sha256
            ? [
                  {
                      path: "cluster.packages.sha256",
                      words: "is missing; over http://, only the digest of SHA256SUMS reveals a modified bundle",
                      example:
                          "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 (sha256sum SHA256SUMS)",
                  },
              ]
            : [];
    }
    return [
        ...oldContainerd(packages),
        ...otherMinor("kubernetes", packages.kubernetes?.url, "deb", kubernetesVersion),
        ...otherMinor("rpm.kubernetes", packages.rpm?.kubernetes?.url, "rpm/", kubernetesVersion),
    ];
}

type AptPackages = Extract<CompleteClusterConfig["packages"], { source: "apt" }>;

/** Refuses containerd 1.x, which cannot read version 3 of config.toml. */
function oldContainerd({ containerdVersion }: AptPackages): Mistake[] {
    return containerdVersion !== undefined && /^[01]\./.test(containerdVersion)
        ? [
              {
                  path: "cluster.packages.containerdVersion",
                  words: `"${containerdVersion}" is too old: this program needs containerd 2.0 or newer`,
                  example: "2.3.3",
              },
          ]
        : [];
}

/** @param folder the last part of the official URL */
function otherMinor(setting: string, url: string | undefined, folder: string, kubernetesVersion: string): Mistake[] {
    // The official repository, and mirrors with the same paths, have one folder for each minor version.
    const held = /\/core:\/stable:\/v1\.(\d+)\//.exec(url ?? "")?.[1];
    return held !== undefined && Number(held) !== minorOf(kubernetesVersion)
        ? [
              {
                  path: `cluster.packages.${setting}.url`,
                  words: `"${url}" contains 1.${held}.x, but cluster.kubernetesVersion is ${kubernetesVersion}; set the repository for that version`,
                  example: `https://pkgs.k8s.io/core:/stable:/v1.${minorOf(kubernetesVersion)}/${folder}`,
                  comparedWith: ["cluster.kubernetesVersion"],
              },
          ]
        : [];
}

/** Warns about a bundle whose folder has the name of a different version. */
export function packageWarnings({ packages, kubernetesVersion }: CompleteClusterConfig): string[] {
    const named = packages.source === "bundle" && /\/v?(1\.\d+\.\d+(-rc\.\d+)?)\/?$/.exec(packages.url)?.[1];
    return named && named !== kubernetesVersion
        ? [
              `cluster.packages.url: ${packages.url} seems to contain Kubernetes ${named}, but cluster.kubernetesVersion is ${kubernetesVersion}`,
          ]
        : [];
}
