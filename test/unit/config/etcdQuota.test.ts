import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("etcd's quota in the configuration", () => {
    const quota = (value: string) => ({ extraArgs: [{ name: "quota-backend-bytes", value }] });
    const stacked = (value: string) =>
        planCluster(smallCluster({ kubeadm: { clusterConfiguration: { etcd: { local: quota(value) } } } }));

    it("is refused with a unit", () => {
        assert.throws(() => stacked("8Gi"), /etcd\.local\.extraArgs\[0\]\.value: "8Gi" is not a whole number of bytes/);
        const hosts = [{ name: "e1", host: "192.0.2.31" }];
        assert.throws(
            () =>
                planCluster(
                    smallCluster({ etcd: { topology: "external", hosts, version: "3.7.0-0", ...quota("8e9") } }),
                ),
            /cluster\.etcd\.extraArgs\[0\]\.value: "8e9" is not a whole number of bytes/,
        );
    });

    it("is accepted in each form that etcd reads", () => {
        for (const value of ["8589934592", "8_589_934_592", "0x200000000", "0", "-1"]) {
            assert.doesNotThrow(() => stacked(value), value);
        }
    });
});
