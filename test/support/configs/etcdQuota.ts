import { merge } from "../../../config/defaults/merge";
import type { ClusterConfig } from "../../../config/schema/cluster";

/** The same configuration with this quota for etcd. An external etcd needs its `version`. */
export function withQuota(config: ClusterConfig, mebibytes: number): ClusterConfig {
    const extraArgs = [{ name: "quota-backend-bytes", value: String(mebibytes * 1024 ** 2) }];
    return config.etcd?.topology === "external"
        ? { ...config, etcd: { ...config.etcd, extraArgs } }
        : {
              ...config,
              kubeadm: merge(config.kubeadm ?? {}, { clusterConfiguration: { etcd: { local: { extraArgs } } } }),
          };
}
