import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { silenceClosedChannel } from "./closedChannel";
import { dropRoutineDebugMessages, keepSecretsOutOfDebugLog } from "./debugLog";
import { failAtEarlyEnd } from "./earlyEnd";
import { failWithAnyResource } from "./failedResources";
import { isMocked } from "./mocks";
import { deleteNothingAfterError } from "./noDeletesAfterError";
import { requireSdkParts } from "./sdkParts";

/**
 * Guards the current program, if an engine runs it. A later call also covers the copies of the SDK that were loaded since.
 * @throws RunError if a guard cannot work with one of them
 */
export function patchSdk(): void {
    if (getMonitor() && !isMocked()) {
        requireSdkParts();
        keepSecretsOutOfDebugLog();
        dropRoutineDebugMessages();
        silenceClosedChannel();
        failWithAnyResource();
        failAtEarlyEnd();
        deleteNothingAfterError();
    }
}
