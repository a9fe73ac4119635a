/**
 * Minor versions of Kubernetes that this program supports. 31 is the first whose kubeadm supports the configuration API
 * v1beta4, which this program writes. 38 is the newest that was tested; a later kubeadm may need a different API.
 */
export const oldestMinor = 31;
export const newestMinor = 38;

/** Minor versions with a release that has passed a test on a cluster. docs/tested.md names these releases. */
export const testedMinors: number[] = [33, 34, 35, 36, 37, 38];

/** Minor versions from which a test has rolled a cluster back to the one before. */
export const testedRollbacks: number[] = [37];

/** The newest tested release. `init` chooses it, and messages show it as an example. */
export const exampleVersion = "1.38.0";

/** Returns x of "1.x.y". */
export function minorOf(version: string): number {
    return Number(version.split(".")[1]);
}

/** Whether it is a release candidate, such as "1.38.0-rc.0". */
export function isCandidate(version: string): boolean {
    return version.includes("-rc.");
}

export function isBuilt(version: string): boolean {
    return minorOf(version) >= oldestMinor && minorOf(version) <= newestMinor;
}
