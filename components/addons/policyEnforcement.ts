// Whether the policy agent runs. Its DaemonSet exists either way, and selects no node while it is held back. So a preview can
// plan it without an API server, and the state and the cluster both keep the decision.
import * as pulumi from "@pulumi/pulumi";
import { policyAgent } from "../../config/networkAddons";
import { valueAt } from "../../config/validation/settingPath";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { unknownText } from "../ssh/projectFiles";
import type { AddonResource } from "./ownership";

export type Enforcement = "on" | "held back";

/** No Node has this label. */
const holdLabel = "kubeadm-ha/held-back-until-network-policies-is-true";

export interface FormerCluster {
    /** Default: false. */
    hasRun?: boolean;
    addons: AddonResource[];
}

/** A NetworkPolicy or a DaemonSet in the cluster. */
export type ListedObject = Record<"kind" | "namespace" | "name" | "nodeSelector", string>;

/**
 * Decides from the setting and the state. Undefined if only the cluster can tell.
 * @param setting `network.policies`
 */
export function knownEnforcement(setting?: boolean, cluster?: FormerCluster): Enforcement | undefined {
    if (setting || !cluster?.hasRun) {
        return "on";
    }
    const former = cluster.addons.find(({ outputs }) =>
        isAgent({ kind: outputs.kind, ...(outputs.metadata as object) }),
    );
    const selector = valueAt(former?.outputs, ["spec", "template", "spec", "nodeSelector"]);
    return former && (valueAt(selector, [holdLabel]) === undefined ? "on" : "held back");
}

/** Policies that were never enforced may deny traffic that an application needs. An agent that the state has lost stays as it is. */
export function enforcementIn(objects: ListedObject[]): Enforcement {
    const agent = objects.find(isAgent);
    const isHeld = agent ? agent.nodeSelector.includes(holdLabel) : objects.some(isUsersPolicy);
    return isHeld ? "held back" : "on";
}

/** An interrupted `verify` may have left its own. */
function isUsersPolicy({ kind, name }: ListedObject): boolean {
    return kind === "NetworkPolicy" && !name.startsWith("kubeadm-ha-verify-");
}

function isAgent({ kind, namespace, name }: Partial<Record<keyof ListedObject, unknown>>): boolean {
    return kind === "DaemonSet" && namespace === policyAgent.namespace && name === policyAgent.name;
}

export function nodeSelectorOf(enforcement: Enforcement): Record<string, string> {
    return { "kubernetes.io/os": "linux", ...(enforcement === "held back" && { [holdLabel]: "true" }) };
}

/**
 * The agent's node selector. It is unknown in the preview of the one run that asks the cluster.
 * @param readyMaster undefined in a preview, and if the engine will install nothing
 * @throws RunError if no master can tell
 */
export async function agentSelector(
    setting: boolean | undefined,
    former: FormerCluster | undefined,
    readyMaster: () => Promise<AnyMaster | undefined>,
    addon?: pulumi.Resource,
): Promise<pulumi.Input<Record<string, string>>> {
    const known = knownEnforcement(setting, former);
    if (known) {
        return nodeSelectorOf(known);
    }
    if (pulumi.runtime.isDryRun()) {
        return unknownText.apply(() => ({}));
    }
    const master = await readyMaster();
    return nodeSelectorOf(master ? enforcementIn(await listObjects(master, addon)) : "held back");
}

async function listObjects(master: AnyMaster, addon?: pulumi.Resource): Promise<ListedObject[]> {
    let objects: ListedObject[] = [];
    const ask = async (): Promise<string[]> => {
        objects = await master.list("networkpolicies,daemonsets --all-namespaces", {
            kind: ".kind",
            namespace: ".metadata.namespace",
            name: ".metadata.name",
            nodeSelector: ".spec.template.spec.nodeSelector",
        });
        return [];
    };
    const [missing] = await waitFor(ask, 60, addon);
    if (missing) {
        throw new pulumi.RunError(
            `${policyAgent.name} is not installed, because it is not known whether the cluster has NetworkPolicies: the run has waited in vain for ${missing}. Run 'pulumi up' again.`,
        );
    }
    return objects;
}
