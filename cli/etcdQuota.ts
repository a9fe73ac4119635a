/** Share of etcd's quota from which commands warn. At the quota, etcd accepts no more writes. */
export const fullEtcd = 0.8;
