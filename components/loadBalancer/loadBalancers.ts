import type * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { JoiningMaster } from "../nodes/joiningMaster";
import { recordLoss } from "../nodes/lostHost";
import { oneAtATime } from "../nodes/rollout";
import type { HostStep } from "../ssh/hostStep";
import { LoadBalancer, type LoadBalancerArgs } from "./loadBalancer";

/** The cluster's load balancers. If the configuration has a virtual IP address, one of them has it at any time. */
export class LoadBalancers {
    /** Afterwards every load balancer forwards to the master that initializes, and one has the virtual IP address. */
    readonly ready: HostStep[];

    readonly all: LoadBalancer[];

    constructor(
        private readonly args: Omit<LoadBalancerArgs, "host">,
        opts: pulumi.ComponentResourceOptions,
    ) {
        const { plan } = args;
        this.all = plan.loadBalancers.map((host) => new LoadBalancer({ ...args, host }, opts));
        for (const { name } of plan.lostLoadBalancers) {
            recordLoss(args, { name, role: "load-balancer" }, opts);
        }
        this.ready = [...this.all.map(({ ready }) => ready), ...this.shareAddress(opts)];
    }

    /**
     * Makes these masters the backends of one load balancer after another.
     * @param after the joins of all backends
     */
    setBackEnds(masters: JoiningMaster[], after: pulumi.Resource[]): HostStep[] {
        return oneAtATime(this.all, (balancer, earlier) => balancer.setBackEnds(masters, [...after, ...earlier])).all;
    }

    /**
     * Every load balancer accepts the others before any of them can have the address. So a new one cannot take it from
     * the present holder, and one that is removed hands it over before the others stop listening to it.
     */
    private shareAddress(opts: pulumi.ComponentResourceOptions): HostStep[] {
        const { cluster, plan } = this.args;
        const { virtualIp } = plan;
        if (!virtualIp) {
            return [];
        }
        const routerId =
            virtualIp.routerId ??
            new random.RandomInteger(`${cluster}-virtual-router-id`, { min: 1, max: 255 }, opts).result;
        const configured = [...plan.loadBalancers, ...plan.lostLoadBalancers];
        const accepted = this.all.flatMap((balancer) =>
            configured.filter((other) => other !== balancer.config).map((other) => balancer.accept(other)),
        );
        return oneAtATime(this.all, (balancer, earlier) =>
            balancer.shareAddress(virtualIp, routerId, [...accepted, ...earlier]),
        ).all;
    }
}
