import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("the tokens of pods in a CA rotation", () => {
    const host = new HostFolder();
    after(() => host.remove());

    const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
    const token = `${part({ kid: "old" })}.${part({ "kubernetes.io": {} })}.signature`;

    for (const [folder, argument] of [
        ["var/lib/kubelet", ""],
        ["data/kubelet", `--root-dir=${host.path}/data/kubelet`],
    ]) {
        it(`are found in /${folder}`, () => {
            const file = `${folder}/pods/1/volumes/kubernetes.io~projected/access/token`;
            host.write(file, token);
            host.write("var/lib/kubelet/kubeadm-flags.env", `KUBELET_KUBEADM_ARGS="--v=2 ${argument}"\n`);
            const outdated = (key: string) =>
                host.run(["certificates/ca-rotation"], `tokens_of_other_keys ${key}`).stdout.trim();
            assert.deepEqual([outdated("new"), outdated("old")], [`${host.path}/${file}`, ""]);
        });
    }
});
