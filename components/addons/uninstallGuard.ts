import * as pulumi from "@pulumi/pulumi";
import type { AnyMaster } from "../ssh/anyMaster";
import { existingData, keepPolicy, lossesOfUninstall, titlesOf, uninstallRefusal } from "./chartLosses";
import { objectsOfRelease, type ReleaseName, recordedData } from "./helmRelease";
import { holdsData, stayNotice } from "./holdsData";
import { readObjects } from "./liveObject";
import type { AddonResource } from "./ownership";

/**
 * Checks a release that this run uninstalls, and returns warnings.
 * @param master undefined in a preview, which can only warn: the state does not say which objects exist, or which Helm keeps
 * @throws RunError if Helm would delete an object that holds data
 */
export async function checkUninstall({ outputs }: AddonResource, master?: AnyMaster): Promise<string[]> {
    const release: ReleaseName = { name: `${outputs.name}`, namespace: `${outputs.namespace}` };
    const subject = `the chart ${release.name} from ${release.namespace}`;
    if (!master) {
        const possible = objectsOfRelease(outputs.resourceNames).filter(holdsData);
        return possible.length > 0
            ? [
                  `Uninstalling ${subject} may delete ${titlesOf(possible)}. While they exist, 'pulumi up' refuses that, unless the chart gives them the annotation ${keepPolicy}: keep`,
              ]
            : [];
    }
    const refuse = ({ message }: Error): never => {
        throw new pulumi.RunError(
            `Uninstalling ${subject} may delete data, and no master can tell whether it does (${message}). No add-on was changed. Run 'pulumi up' again.`,
        );
    };
    const recorded = await recordedData(release, "uninstall", master).catch(refuse);
    const live = await readObjects(recorded, master).catch(refuse);
    const losses = lossesOfUninstall(recorded, live);
    if (losses.length > 0) {
        throw new pulumi.RunError(uninstallRefusal(release, losses));
    }
    const staying = existingData(live);
    return staying.length > 0 ? [stayNotice(staying)] : [];
}
