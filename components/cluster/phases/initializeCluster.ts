import type * as pulumi from "@pulumi/pulumi";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { AdoptionGuard } from "../work/adoptionGuard";
import { createKeys } from "./createKeys";
import { prepareControlPlane } from "./prepareControlPlane";

export interface Initialization {
    /** All later steps depend on it. */
    initialized: HostStep;
    /** For steps that upgrade or add masters: an adopted cluster must not lose a setting in them. */
    compared: Promise<pulumi.Resource>[];
}

/** One master initializes or adopts the cluster, once in its life. Before that, each master checks an etcd on other hosts. */
export function initializeCluster(run: Run): Initialization {
    const { masters, balancers, etcd } = run.of(prepareControlPlane);
    const isStacked = run.plan.etcd.topology === "stacked";
    const etcdReached = isStacked ? [] : masters.map((master) => master.checkEtcd(etcd?.ready ?? []));
    const after = [...etcdReached, ...balancers.ready];
    const initialized = run.firstMaster.run({ ...run.of(createKeys), masters, after });
    return { initialized, compared: new AdoptionGuard(run).beforeChanges(initialized) };
}
