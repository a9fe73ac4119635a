/** Import path of version 0.1.0 (docs/interface.md). */
export { KubeadmCluster, type KubeadmClusterArgs } from "./cluster/cluster";
