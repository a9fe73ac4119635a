import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { LoadBalancerConfig } from "../../config/schema/cluster";
import { keepWithoutCommands } from "../nodes/lostHost";
import { NodeComponent } from "../nodes/nodeComponent";
import { loadBalancerType } from "../pulumi/clusterTypes";
import type { StepRunner } from "../ssh/stepRunner";
import { peerResource, virtualIpResource } from "./loadBalancer";

/** Keeps those resources of a lost load balancer whose delete would connect to it, without their commands. */
export function keepLostLoadBalancer(
    cluster: string,
    host: LoadBalancerConfig,
    { loadBalancers, lostLoadBalancers, virtualIp }: ClusterPlan,
    opts: pulumi.ComponentResourceOptions,
    runner?: StepRunner,
): void {
    const parent = new NodeComponent(loadBalancerType, `${cluster}-${host.name}`, opts);
    const others = [...loadBalancers, ...lostLoadBalancers].filter((other) => other !== host);
    const ofAddress = virtualIp ? [virtualIpResource(host), ...others.map((other) => peerResource(host, other))] : [];
    const holds = [host.name, ...ofAddress].map((name) => `${name}-hold`);
    for (const resource of [`${host.name}-install-load-balancer`, ...ofAddress, ...holds]) {
        const deletesFailed = resource === virtualIpResource(host);
        keepWithoutCommands(`${cluster}-${resource}`, host.name, { parent, deletesFailed }, runner);
    }
}
