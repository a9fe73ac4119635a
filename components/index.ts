/** The exports for other programs. */

export { ConfigError } from "../config/validation/configError";
export { KubeadmCluster, type KubeadmClusterArgs } from "./cluster/cluster";
export { FirstMaster } from "./cluster/firstMaster";
export type { LateClusterArgs } from "./cluster/lateAddresses";
export { ExternalEtcd } from "./etcd/externalEtcd";
export { LoadBalancer } from "./loadBalancer/loadBalancer";
export { JoiningMaster } from "./nodes/joiningMaster";
export { Worker } from "./nodes/worker";
