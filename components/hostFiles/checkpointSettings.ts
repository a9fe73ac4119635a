import { parseAllDocuments } from "yaml";
import type { ClusterPlan } from "../../config/clusterPlan";
import { rolledOutArguments } from "../../config/kubeletArguments";
import type { NodeConfig } from "../../config/schema/cluster";
import { kubeletSettings } from "./kubeadmConfiguration";
import { patchFiles } from "./patches";
import { shortDigest } from "./shortDigest";

/** They match the lines of `linesOf`. As in hosts/lib/node/kubelet-checkpoints.sh, which has the source. */
const managers = [
    {
        isStatic: /cpu-?manager-?policy=static$/i,
        settings: /cpu-?manager-?policy=|strict-cpu-reservation|reserved-?(system)?cpus|reserved(\/|=(.*,)?)cpu=/i,
    },
    { isStatic: /memory-?manager-?policy=static$/i, settings: /memory-?manager-?policy|reserved-?memory/i },
];

/**
 * A digest that changes with the settings for which kubelet needs new checkpoints, and so its node a drain. Empty unless the node's
 * CPU manager or memory manager is static.
 */
export function checkpointDigest(plan: ClusterPlan, host: NodeConfig): string[] {
    const texts = [kubeletSettings(plan), ...patchFiles(plan, host, "worker").map(({ content }) => content)];
    const lines = [
        ...texts.flatMap((text) => parseAllDocuments(text).flatMap((one) => linesOf(one.toJS(), ""))),
        ...rolledOutArguments(plan, host).map(({ name, value }) => `${name}=${value}`),
    ];
    const relevant = managers
        .filter(({ isStatic }) => lines.some((line) => isStatic.test(line)))
        .flatMap(({ settings }) => lines.filter((line) => settings.test(line)));
    return relevant.length > 0 && !plan.adopted ? [shortDigest(relevant.join("\n"))] : [];
}

/** "/PATH=VALUE" for each value of a configuration or a patch. */
function linesOf(value: unknown, path: string): string[] {
    if (typeof value !== "object" || value === null) {
        return [`${path}=${value}`];
    }
    if ("op" in value && "path" in value) {
        return linesOf("value" in value ? value.value : null, String(value.path));
    }
    return Object.entries(value).flatMap(([key, inner]) => linesOf(inner, `${path}/${key}`));
}
