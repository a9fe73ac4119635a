import { ExternalEtcd } from "../../etcd/externalEtcd";
import { LoadBalancers } from "../../loadBalancer/loadBalancers";
import { byName } from "../../nodes/byName";
import { JoiningMaster } from "../../nodes/joiningMaster";
import type { Run } from "../run";
import { createKeys } from "./createKeys";

export interface ControlPlane {
    masters: JoiningMaster[];
    /** The master that runs the steps which change the whole cluster. */
    on: JoiningMaster;
    balancers: LoadBalancers;
    /** Only with `etcd.topology: external`. */
    etcd?: ExternalEtcd;
}

/** Prepares the masters, the load balancers and the hosts of an external etcd, all at once. Then the members of that etcd change. */
export function prepareControlPlane(run: Run): ControlPlane {
    const { plan, firstMaster, child } = run;
    const shared = run.of(createKeys);
    const masters = plan.masters.map((host) => new JoiningMaster({ ...shared, host }, firstMaster.record, child));
    const first = firstMaster.backEndOf(masters);
    const balancers = new LoadBalancers({ ...shared, first, after: shared.inspected }, child);
    const isExternal = plan.etcd.topology === "external";
    const etcd = isExternal ? new ExternalEtcd(`${shared.cluster}-etcd`, { ...shared, masters }, child) : undefined;
    return { masters, on: byName(masters)[0], balancers, etcd };
}
