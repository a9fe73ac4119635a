import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { compare } from "../../config/upgradePolicy";
import type { BundleVersion, EtcdVersion } from "./versions";

/** The file of a release in releases/. */
export interface Release extends BundleVersion {
    /** The Go that compiles Kubernetes, if the project's is too old for it. */
    go?: string;
    /** The build string of conda-forge's packages for linux-64. They save compiling Kubernetes. */
    condaForge?: string;
    /** The etcd that masters get before the upgrade to this release (hosts/lib/etcd/before-upgrade.sh). */
    etcdBefore?: EtcdVersion;
}

const folder = join(__dirname, "releases");

/** All releases that there are bundles of, newest first. `npm run toolchain -- new-release VERSION` adds one. */
export const releases: Release[] = readdirSync(folder)
    .filter((name) => name.endsWith(".json"))
    .map((name): Release => JSON.parse(readFileSync(join(folder, name), "utf8")))
    .sort((one, other) => compare(other.kubernetes, one.kubernetes));

/** The lab's default. The tests upgrade to it from the release before, and so also cross a minor version of etcd. */
const defaultVersion = "1.37.2";

/** Releases whose bundles take the node software from the default bundle. */
export const derivedVersions: Release[] = releases.filter(
    ({ kubernetes, condaForge }) => condaForge || compare(kubernetes, defaultVersion) > 0,
);

/** The first is the default. */
export const [newestVersion, ...earlierVersions] = releases.filter((release) => !derivedVersions.includes(release));
