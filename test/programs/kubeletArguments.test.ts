import { strict as assert } from "node:assert";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { newestVersion } from "../../toolchain/kubernetes/releases";
import { pieceFolder } from "../../toolchain/locate";
import { HostFolder } from "../support/hostFolder";

describe("arguments of kubelet in an upgrade", () => {
    const host = new HostFolder();
    const file = "var/lib/kubelet/kubeadm-flags.env";
    const checked = () =>
        host.run(
            ["packages/node-upgrade"],
            `KUBERNETES_VERSION=${newestVersion.kubernetes}
            installed_version() { echo 1.34.1; }
            die() { echo "$1"; exit; }
            refuse_unknown_kubelet_arguments
            drop_former_argument`,
        ).stdout;
    before(() => {
        mkdirSync(join(host.path, "usr/local/lib/kubeadm-ha-staged"), { recursive: true });
        symlinkSync(join(pieceFolder("bundle"), "bin"), join(host.path, "usr/local/lib/kubeadm-ha-staged/bin"));
    });
    after(() => host.remove());

    it("lose the one that kubeadm wrote until 1.34, because kubelet does not start with it", () => {
        host.write(
            file,
            'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.11 --pod-infra-container-image=registry.k8s.io/pause:3.10.1"\n',
        );
        assert.equal(checked(), "");
        assert.equal(host.read(file), 'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.11"\n');
    });

    it("must be known to the new kubelet", () => {
        host.write(file, 'KUBELET_KUBEADM_ARGS="--no-such-argument=1"\n');
        assert.match(checked(), /does not accept the present settings of kubelet.* unknown flag: --no-such-argument/);
    });
});
