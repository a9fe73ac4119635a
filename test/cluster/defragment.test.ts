import { describeQuota } from "./etcdQuota";

const masters = ["m1", "m2", "m3"];

describeQuota("a stacked etcd", { lab: "defrag", masters, members: masters });
