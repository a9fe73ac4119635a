import { z } from "zod";
import { oneWord, packageVersion, sha256, url } from "./formats";

const aptRepository = z.strictObject({
    url: url(["https", "http"], "https://pkgs.k8s.io/core:/stable:/v1.37/deb").describe(
        "URL of the repository as in sources.list, without the suite.",
    ),
    suite: oneWord.default("/").describe("Suite as in sources.list."),
    components: z
        .array(oneWord)
        .default([])
        .describe("Components as in sources.list.")
        .meta({ examples: [["main"]] }),
    keyUrl: url(["https", "http"], "https://pkgs.k8s.io/core:/stable:/v1.37/deb/Release.key").describe(
        "URL of the repository's signing key.",
    ),
});

const rpmRepository = z.strictObject({
    url: url(["https", "http"], "https://pkgs.k8s.io/core:/stable:/v1.37/rpm/").describe(
        "The repository's `baseurl`. It may contain dnf's variables, such as `$basearch`.",
    ),
    keyUrl: url(["https", "http"], "https://pkgs.k8s.io/core:/stable:/v1.37/rpm/repodata/repomd.xml.key").describe(
        "URL of the key that has signed its packages.",
    ),
});

/** apt would remove a package whose name ends with "-", and both managers take some names for files. */
const packageName = z.string().regex(/^(?!.*\.(?:deb|rpm)$)[A-Za-z0-9][\w+.-]*[A-Za-z0-9+]$/, {
    error: "must be the name of one package, without a version, such as open-iscsi",
});

export const extraPackages: z.ZodOptional<z.ZodArray<z.ZodString>> = z
    .array(packageName)
    .optional()
    .meta({ examples: [["open-iscsi"]] });

export const packages = z.discriminatedUnion("source", [
    z.strictObject({
        source: z
            .literal("apt")
            .default("apt")
            .describe("Packages from repositories: with apt, or with dnf on hosts of the RHEL family."),
        kubernetes: aptRepository
            .optional()
            .describe("Repository of kubeadm, kubelet and kubectl. Default: pkgs.k8s.io for the minor version."),
        containerd: aptRepository
            .optional()
            .describe("Repository of containerd. Default: Docker's repository for the host's distribution."),
        rpm: z
            .strictObject({
                kubernetes: rpmRepository.optional().describe("Default: pkgs.k8s.io for the minor version."),
                containerd: rpmRepository.optional().describe("Default: Docker's repository for RHEL."),
            })
            .optional()
            .describe("The repositories for hosts of the RHEL family."),
        containerdPackage: oneWord
            .meta({ examples: ["containerd.io"] })
            .default("containerd.io")
            .describe("Name of the package with containerd 2.0 or newer."),
        containerdVersion: packageVersion
            .optional()
            .describe(
                "Version of that package, without its revision. A new version is installed on one node at a time. Default: the repository's version when the host is prepared; the host keeps it.",
            ),
        extra: extraPackages.describe(
            "Packages of the distribution that each master and worker gets, as for a storage driver. Dropping a name removes nothing.",
        ),
    }),
    z.strictObject({
        source: z
            .literal("bundle")
            .describe("Binaries and images from a folder: hosts need no repository and no registry."),
        url: url(["https", "http", "file"], "file:///media/kubeadm-ha/1.37.2").describe(
            "URL of the folder as seen from the hosts. `kubeadm-ha bundle` makes it, for one or several architectures.",
        ),
        sha256: sha256.optional().describe("Digest of the SHA256SUMS in that folder. Required with http://."),
        extra: extraPackages.describe("As with `apt`. The hosts need a repository of their distribution for these."),
    }),
]);
