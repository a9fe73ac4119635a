import { minorOf } from "../../../config/schema/kubernetesVersions";
import { type Release, releases } from "../../../toolchain/kubernetes/releases";

/** The newest release with a bundle. It can be newer than the lab's default. */
export const newestRelease: Release = releases[0];

/** Releases around the change from etcd 3.5 to 3.6, oldest first. */
export const oldReleases: Release[] = releases.filter(({ kubernetes }) => minorOf(kubernetes) <= 35).reverse();
