import * as pulumi from "@pulumi/pulumi";
import { mastersForPods } from "../../../config/pools";
import { exclusionLabel, isOnlyKubeadms, kubeadmManager } from "../../hostReport/exclusionLabel";
import type { AnyMaster } from "../../ssh/anyMaster";
import type { Run } from "../run";
import { someNames } from "../someNames";

type Context = Pick<Run, "plan" | "anyMaster" | "cluster">;

/** Source: k8s.io/apimachinery, ManagedFieldsEntry */
interface ManagedFields {
    manager: string;
    fieldsV1?: { "f:metadata"?: { "f:labels"?: object } };
}

/**
 * Removes kubeadm's label from those of these nodes that are masters and take pods. The cluster works with the label, and the
 * program may lack a login that the steps have (waitForChangedHosts.ts), so a failure is a warning.
 */
export async function allowExternalTraffic({ plan, anyMaster, cluster }: Context, nodes: string[]): Promise<void> {
    const masters = mastersForPods(plan)
        .filter(({ name, labels }) => nodes.includes(name) && !(exclusionLabel in labels))
        .map(({ name }) => name);
    if (masters.length === 0) {
        return;
    }
    const remove = async (): Promise<string[]> => {
        const owners = await labelOwners(anyMaster);
        const labelled = masters.filter((name) => isOnlyKubeadms(owners.get(name) ?? []));
        await anyMaster.patchNodes(labelled, { metadata: { labels: { [exclusionLabel]: null } } });
        return labelled;
    };
    try {
        const changed = await remove().catch(remove); // an API server may have just restarted
        if (changed.length > 0) {
            const words = `the label ${exclusionLabel} is removed, so that load balancers reach the pods there`;
            pulumi.log.info(`${someNames(changed)}: ${words}`, cluster);
        }
    } catch (error) {
        pulumi.log.warn(
            `MetalLB and cloud load balancers may leave out ${someNames(masters)}, because kubeadm's label could not be removed (${(error as Error).message}). Run 'kubectl label node ${masters.join(" ")} ${exclusionLabel}-'`,
            cluster,
        );
    }
}

/** Gives masters the label again as kubeadm would, so that a later run can remove it. One that they have keeps its owner. */
export async function excludeExternalTraffic(master: AnyMaster, masters: string[]): Promise<void> {
    if (masters.length === 0) {
        return;
    }
    const owners = await labelOwners(master);
    const without = masters.filter((name) => owners.get(name)?.length === 0);
    if (without.length > 0) {
        await master.kubectl(`label node ${without.join(" ")} --field-manager ${kubeadmManager} ${exclusionLabel}=`);
    }
}

/** The field managers of the label, by the name of the master. */
async function labelOwners(master: AnyMaster): Promise<Map<string, string[]>> {
    const fields = { name: ".metadata.name", managedFields: ".metadata.managedFields" };
    const nodes = await master.list("nodes --selector node-role.kubernetes.io/control-plane", fields);
    const ownersIn = (entries: ManagedFields[]): string[] =>
        entries
            .filter(({ fieldsV1 }) => `f:${exclusionLabel}` in (fieldsV1?.["f:metadata"]?.["f:labels"] ?? {}))
            .map(({ manager }) => manager);
    return new Map(nodes.map(({ name, managedFields }) => [name, ownersIn(JSON.parse(managedFields || "[]"))]));
}
