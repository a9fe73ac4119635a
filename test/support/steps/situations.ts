import { Cluster, type State } from "./cluster";
import { external, stacked } from "./configs";
import { type Step, stepsOf } from "./steps";

/** Puts the cluster into a certain state, and returns it. */
export type Situation = () => Promise<Cluster>;

let shared: Cluster | undefined;

export const emptyHosts: Situation = async () => {
    shared ??= new Cluster();
    shared.restore(shared.empty);
    return shared;
};

/** What `change` makes of an earlier situation. It runs once in a process; later tests get a copy of its result. */
export function situation(earlier: Situation, change: (cluster: Cluster) => unknown): Situation {
    let made: { cluster: Cluster; state: State } | undefined;
    return async () => {
        if (made) {
            made.cluster.restore(made.state);
        } else {
            const cluster = await earlier();
            await change(cluster);
            cluster.forgetOutage();
            made = { cluster, state: cluster.save() };
        }
        return made.cluster;
    };
}

export const onStacked = stepsOf(stacked());
export const onExternal = stepsOf(external());

/** The earlier situation after these steps. */
export function afterSteps(earlier: Situation, ...steps: Step[][]): Situation {
    return situation(earlier, (cluster) => cluster.run(...steps.flat()));
}

export const preparedMaster = afterSteps(emptyHosts, onStacked("m1", "prepare"));
/** m1 runs the cluster. m2 and w1 are prepared. */
export const oneMaster = afterSteps(
    preparedMaster,
    onStacked("m1", "found"),
    onStacked("m2", "prepare"),
    onStacked("w1", "prepare"),
);
/** m1, m2, m3 and w1. m1 leads etcd. */
export const stackedCluster = afterSteps(
    oneMaster,
    onStacked("m2", "join"),
    onStacked("m3", "prepare", "join"),
    onStacked("w1", "join"),
);

export const preparedMember = afterSteps(emptyHosts, onExternal("e1", "prepare", "maintain-etcd"));
/** e1 runs etcd. e2 is prepared. */
export const oneMember = afterSteps(
    preparedMember,
    onExternal("e1", "found-etcd"),
    onExternal("e2", "prepare", "maintain-etcd"),
);
/** e1, e2 and e3. e1 leads. */
export const threeMembers = afterSteps(
    oneMember,
    onExternal("e2", "join-etcd"),
    onExternal("e3", "prepare", "maintain-etcd", "join-etcd"),
);
/** The same members, and m1. m2 is prepared. */
export const externalWithOneMaster = afterSteps(
    threeMembers,
    onExternal("m1", "prepare", "found"),
    onExternal("m2", "prepare"),
);
export const externalCluster = afterSteps(externalWithOneMaster, onExternal("m2", "join"));
