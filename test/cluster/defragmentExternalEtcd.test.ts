import { newestVersion } from "../../toolchain/kubernetes/releases";
import { withQuota } from "../support/configs/etcdQuota";
import { members, withExternalEtcd } from "../support/lab/externalEtcd";
import { describePart } from "../support/lab/parts";
import { testQuota } from "./etcdQuota";

const settings = (present) =>
    withQuota({ ...present, etcd: { ...present.etcd, version: newestVersion.etcdImageTag } }, 32);

describePart("an external etcd", withExternalEtcd(["m2", "w1"], settings), () => testQuota(members));
