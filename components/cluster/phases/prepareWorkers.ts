import * as pulumi from "@pulumi/pulumi";
import { activeWorkers } from "../../../config/pools";
import type { EtcdMember } from "../../etcd/etcdMember";
import type { LoadBalancer } from "../../loadBalancer/loadBalancer";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import { forgetFile } from "../../nodes/lostHost";
import { Worker } from "../../nodes/worker";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { grantAccess } from "./grantAccess";
import { prepareControlPlane } from "./prepareControlPlane";

/** Workers are prepared from the start of the run. Only one with a new disk waits, until a master has removed its former Node. */
export function prepareWorkers(run: Run): Worker[] {
    const shared = run.of(createKeys);
    const { on } = run.of(prepareControlPlane);
    const dependsOn = [run.of(grantAccess)];
    return activeWorkers(run.plan).map((host) => {
        const forgetFormer = (suffix: number, parent: pulumi.Resource): HostStep => {
            const whom = forgetFile({ LOST_NODE: host.name, REBUILT: "yes" });
            const files = pulumi.secret(shared.pki.administratorFiles.apply((others) => [whom, ...others]));
            return on.host.register("forget-former", { about: host.name, suffix, files }, { parent, dependsOn });
        };
        return new Worker({ ...shared, host, forgetFormer }, run.child);
    });
}

/** The components of all hosts that take part in the run. */
export function allHosts(run: Run): (JoiningMaster | Worker | LoadBalancer | EtcdMember)[] {
    const { masters, balancers, etcd } = run.of(prepareControlPlane);
    return [...masters, ...run.of(prepareWorkers), ...balancers.all, ...(etcd?.members ?? [])];
}
