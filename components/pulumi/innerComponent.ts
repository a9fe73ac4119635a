import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";

/** For each component inside a cluster: the argument of KubeadmCluster that leads to it, and the property that has it. */
const innerComponents = {
    LoadBalancer: ["loadBalancer", "loadBalancers"],
    FirstMaster: ["masters", "firstMaster"],
    JoiningMaster: ["masters", "masters"],
    Worker: ["workers", "workers"],
    ExternalEtcd: ["etcd", "externalEtcd"],
};

/** @throws RunError if a component is constructed without the plan that a cluster gives it */
export function requireCluster(component: keyof typeof innerComponents, plan: ClusterPlan | undefined): void {
    if (!plan?.unusedMasters) {
        const [argument, property] = innerComponents[component];
        throw new pulumi.RunError(
            `${component} cannot be constructed on its own: KubeadmCluster creates it, with the cluster's keys and in the right order. List the hosts in '${argument}' of new KubeadmCluster(name, args), and find the component in cluster.${property} (docs/own-program.md).`,
        );
    }
}
