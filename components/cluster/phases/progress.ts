import type * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import { reportProgress } from "../progress";
import type { Run } from "../run";
import type { Changes } from "./changes";

/** Shows the progress of the hosts on which steps run. */
export async function showProgress({ inputs, plan, work, cluster }: Run, { recorded }: Changes): Promise<void> {
    // The cluster's outputs report a failure.
    const { hosts = [] } = (await recorded.catch(() => undefined)) ?? {};
    // A master does not wait for the steps that it runs for the whole cluster, or for another host.
    const stepsOf = new Map(
        hosts.map(({ name, steps }) => [name, steps.filter((step) => step.name.startsWith(`${name}-`))]),
    );
    const due = (all: { name: string }[]): pulumi.Resource[][] =>
        all
            .map(({ name }) => (stepsOf.get(name) ?? []).map(({ resource }) => resource))
            .filter(({ length }) => length > 0);
    const counted = {
        "load balancers": due(plan.loadBalancers),
        "etcd hosts": due(plan.etcdHosts),
        masters: due(plan.masters),
        workers: due(plan.workers),
    };
    if (work.mayConnect) {
        reportProgress(cluster, inputs.name, counted, inputs.runner.unreached, pausedWorkers(plan).length);
    }
}
