import type { HostStatus } from "../../components/hostReport/clusterStatus";
import type { NodeDifference } from "../../components/hostReport/nodeDifferences";
import type { AnyMaster } from "../../components/ssh/anyMaster";
import type { LabelPatch } from "../stack/clusterInState";

/**
 * Gives a Node the role, labels, taints and cordon that it lacks, and lets load balancers use a master that takes pods.
 * @param patch that of the state. With its field manager, a later run can still change or remove the labels
 */
export async function restoreNode(
    { name, node }: HostStatus,
    patch: LabelPatch | undefined,
    master: AnyMaster,
): Promise<void> {
    const lacking = (kind: NodeDifference["kind"]): string[] =>
        (node?.details ?? []).filter((one) => one.kind === kind).map(({ value }) => value);
    if (lacking("taint").length > 0) {
        await master.kubectl(`taint node ${name} --overwrite $(cat)`, lacking("taint").join(" "));
    }
    if (lacking("cordon").length > 0) {
        await master.patchNodes([name], { spec: { unschedulable: true } });
    }
    for (const role of lacking("role")) {
        await master.patchNodes([name], { metadata: { labels: { [role]: "" } } });
    }
    for (const label of lacking("exclusion")) {
        await master.patchNodes([name], { metadata: { labels: { [label]: null } } });
    }
    if (lacking("label").length > 0 && patch) {
        const object = JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: patch.metadata });
        await master.shell(
            'read -r manager; cat | kubectl --request-timeout=30s apply --server-side --force-conflicts --field-manager "$manager" --filename -',
            `${patch.fieldManager}\n${object}`,
        );
    }
}
