import type * as pulumi from "@pulumi/pulumi";

/** Types of the components for nodes. They are part of every step's URN: never change them. */
export const masterType = "kubeadm:index:JoiningMaster";
export const etcdMemberType = "kubeadm:index:EtcdMember";
export const workerType = "kubeadm:index:Worker";

const formerNames: Record<string, string> = { host: "reset", node: "leave" };

/**
 * Aliases for the names of a node's resource in states of earlier versions. Without them the resource would be deleted,
 * which would reset a running node. The resources "host" and "node" were called "reset" and "leave", and had only a
 * delete.
 * @param node name of the component that contains the resource
 */
export function formerIdentity(role: "master" | "worker" | "etcd", node: string, resource: string): pulumi.Alias[] {
    const former = formerNames[resource];
    return former && role !== "etcd" ? [{ name: `${node}-${former}` }] : [];
}
