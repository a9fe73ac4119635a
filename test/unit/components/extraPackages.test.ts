import { strict as assert } from "node:assert";
import { hostSettings } from "../../../components/hostFiles/hostSettings";
import { settingsDigest } from "../../../components/nodes/node";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("packages.extra", () => {
    const { workers } = smallCluster();
    const planWith = (extra: string[]) =>
        planCluster(
            smallCluster({
                packages: { extra },
                pools: { disks: { packages: { extra: ["lvm2"] } } },
                workers: [{ ...workers[0], pool: "disks" }],
            }),
        );

    it("reaches the nodes, with those of their pools, and no load balancer", () => {
        const plan = planWith(["open-iscsi", "libstdc++6"]);
        const files = [
            hostSettings("m1", "master", plan, plan.masters[0]),
            hostSettings("w1", "worker", plan, plan.workers[0]),
            hostSettings("lb", "load-balancer", plan),
        ];
        assert.deepEqual(
            files.map(({ content }) => /^EXTRA_PACKAGES='(.*)'$/m.exec(content)?.[1]),
            ["open-iscsi libstdc++6", "open-iscsi libstdc++6 lvm2", undefined],
        );
    });

    it("restarts no node", () => {
        const [one, other] = [[], ["nfs-common"]]
            .map(planWith)
            .map((plan) => settingsDigest(plan, plan.workers[0], "worker", ""));
        assert.equal(one, other);
    });

    it("has only names, which no package manager takes for an option, a pattern, a file or a removal", () => {
        for (const name of ["a b", "$(reboot)", "--purge", "kubelet-", "linux*", "./a", "a.rpm", "a=1.0", "", "a\nb"]) {
            assert.throws(() => planWith([name]), /packages.extra\[0\]/, name);
        }
    });
});
