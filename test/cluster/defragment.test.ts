import { withQuota } from "../support/configs/etcdQuota";
import { describePart } from "../support/lab/parts";
import { testQuota } from "./etcdQuota";

const hosts = ["m1", "m2", "m3"];
const settings = (present) => ({ ...withQuota(present, 32), profile: undefined });

describePart("a stacked etcd", { hosts, settings }, () => testQuota(hosts));
