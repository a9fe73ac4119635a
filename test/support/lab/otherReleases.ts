import { type Release, releases } from "../../../toolchain/kubernetes/releases";

/** The newest release with a bundle. It can be newer than the lab's default. */
export const newestRelease: Release = releases[0];
