import { loadBalancerType } from "./clusterTypes";
import type { Role } from "./steps";

/** Types of the components for nodes. They are part of every step's URN: never change them. */
export const masterType = "kubeadm:index:JoiningMaster";
export const etcdMemberType = "kubeadm:index:EtcdMember";
export const workerType = "kubeadm:index:Worker";

export const componentTypes: Record<Role, string> = {
    master: masterType,
    worker: workerType,
    etcd: etcdMemberType,
    "load-balancer": loadBalancerType,
};

export function roleOfComponent(type: string | undefined): Role | undefined {
    return (Object.keys(componentTypes) as Role[]).find((role) => componentTypes[role] === type);
}
