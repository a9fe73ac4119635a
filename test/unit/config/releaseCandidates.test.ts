import { strict as assert } from "node:assert";
import { parse } from "yaml";
import { upgradeConfiguration } from "../../../components/hostFiles/kubeadmConfiguration";
import { maintainedVersion } from "../../../components/hostFiles/maintainCommand";
import { planCluster } from "../../../config/clusterPlan";
import { newest, unsupported } from "../../../config/upgradePolicy";
import { smallCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

describe("release candidates of Kubernetes", () => {
    const candidate = "1.37.0-rc.1";
    const fromBundle = (kubernetesVersion: string, folder = kubernetesVersion) =>
        planCluster(
            smallCluster({ kubernetesVersion, packages: { source: "bundle", url: `file:///media/${folder}` } }),
        );

    it("are accepted from a bundle, with a warning", () => {
        const added = fromBundle(candidate).warnings.filter((one) => !fromBundle("1.37.0").warnings.includes(one));
        assert.deepEqual(added, [
            "cluster.kubernetesVersion: 1.37.0-rc.1 is a release candidate; use it only for a cluster that you can lose",
        ]);
    });

    it("are refused from repositories", () => {
        assert.throws(
            () => planCluster(smallCluster({ kubernetesVersion: candidate, packages: { source: "apt" } })),
            /"1\.37\.0-rc\.1" is a release candidate, which hosts can install only from a bundle/,
        );
    });

    it("are not mistaken for their release in the name of a bundle", () => {
        assert.match(
            fromBundle("1.37.0", candidate).warnings.join("\n"),
            /seems to contain Kubernetes 1\.37\.0-rc\.1,/,
        );
    });

    it("are allowed in kubeadm's configuration for an upgrade", () => {
        const allowed = (version: string) => {
            const plan = fromBundle(version);
            return parse(upgradeConfiguration(plan, plan.masters[0], "master")).apply.allowRCUpgrades;
        };
        assert.deepEqual([candidate, "1.37.0"].map(allowed), [true, undefined]);
    });

    it("are read from the command of a node", () => {
        assert.equal(maintainedVersion(`/step maintain ${candidate} 0123`), candidate);
    });

    describe("come before their release", () => {
        const ordered = ["1.36.9", "1.36.10", "1.37.0-rc.0", "1.37.0-rc.2", "1.37.0-rc.10", "1.37.0", "1.37.1-rc.0"];
        const pairs = ordered.flatMap((from, one) => ordered.map((to, other) => ({ from, to, back: other < one })));

        it("in the preview", () => {
            for (const { from, to, back } of pairs) {
                assert.equal(unsupported({ from, to }) !== undefined, back, `${from} to ${to}`);
                assert.equal(newest([from, to]), back ? from : to);
            }
        });

        it("on hosts", () => {
            const host = new HostFolder();
            const script = pairs.map(({ from, to }) => `is_way_back ${from} ${to} && echo true || echo false`);
            const { stdout } = host.run(["core/version"], script.join("\n"));
            host.remove();
            assert.equal(stdout, pairs.map(({ back }) => `${back}\n`).join(""));
        });
    });
});
