import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { LoadBalancerConfig } from "../../config/schema/cluster";
import { keepStepsOfLostHost } from "../nodes/lostHost";
import { NodeComponent } from "../nodes/nodeComponent";
import { componentTypes } from "../pulumi/nodeTypes";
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
    const others = [...loadBalancers, ...lostLoadBalancers].filter((other) => other !== host);
    const several = {
        "virtual-ip": virtualIp ? [virtualIpResource(host)] : [],
        peer: virtualIp ? others.map((other) => peerResource(host, other)) : [],
    };
    const parent = new NodeComponent(componentTypes["load-balancer"], `${cluster}-${host.name}`, opts);
    keepStepsOfLostHost({ cluster, host: host.name, role: "load-balancer", runner, several }, { parent });
}
