import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { initConfiguration, kubeletSettings } from "../../components/hostFiles/kubeadmConfiguration";
import { type ClusterPlan, planCluster } from "../../config/clusterPlan";
import { kubeadmPath } from "../../toolchain/locate";
import { smallCluster } from "../support/configs/examples";
import { accepted, type Kubeadm, rejectedByKubeadm, rejectedByKubelet } from "../support/configs/rejectedValues";

describe("values that the preview refuses", () => {
    let folder: string;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "rejected-values-"));
    });
    after(() => rmSync(folder, { recursive: true }));

    const valid = planCluster(smallCluster());
    const unchecked = (kubeadm: Kubeadm): ClusterPlan => ({ ...valid, kubeadm: { ...valid.kubeadm, ...kubeadm } });

    function said(program: string, args: string[], configuration: string): string {
        const file = join(folder, "configuration.yaml");
        writeFileSync(file, configuration);
        const path = join(dirname(kubeadmPath()), program);
        const { error, stdout, stderr } = spawnSync(path, [...args, "--config", file], { encoding: "utf8" });
        assert.ifError(error);
        return stdout + stderr;
    }

    const ofKubeadm = (kubeadm: Kubeadm): string =>
        said("kubeadm", ["config", "validate"], initConfiguration(unchecked(kubeadm), valid.masters[0]));

    /** The last mistake keeps kubelet from starting on this machine, whatever it thinks of the others. */
    function ofKubelet({ kubeletConfiguration }: Kubeadm, ...args: string[]): string {
        const plan = unchecked({ kubeletConfiguration: { ...kubeletConfiguration, iptablesDropBit: 99 } });
        return said("kubelet", args, kubeletSettings(plan));
    }

    it("are rejected by kubeadm", () => {
        for (const [kubeadm, message] of rejectedByKubeadm) {
            assert.match(ofKubeadm(kubeadm), message);
        }
    });

    it("are rejected by kubelet", () => {
        for (const [kubeadm, message] of rejectedByKubelet) {
            assert.match(ofKubelet(kubeadm).replaceAll('\\"', '"'), message);
        }
        assert.match(ofKubelet({}, "--node-labels=node-role.kubernetes.io/worker="), /unknown 'kubernetes.io' or/);
    });

    it("have neighbours that both accept", () => {
        assert.match(ofKubeadm(accepted), /^ok$/m);
        assert.deepEqual(ofKubelet(accepted).match(/invalid configuration: \w+/g), [
            "invalid configuration: iptablesDropBit",
        ]);
    });
});
