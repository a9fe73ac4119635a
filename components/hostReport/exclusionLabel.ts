/**
 * MetalLB and cloud controllers send no traffic to a Node with this label. kubeadm gives it to every master, whatever its taints.
 * Source: kubeadm, app/phases/markcontrolplane
 */
export const exclusionLabel = "node.kubernetes.io/exclude-from-external-load-balancers";

/** The field manager with which kubeadm sets it. A label that another manager has set is the user's. */
export const kubeadmManager = "kubeadm";

/** @param managers those that own the label of a Node; none if it has no such label */
export function isOnlyKubeadms(managers: string[]): boolean {
    return managers.length > 0 && managers.every((manager) => manager === kubeadmManager);
}
