import { strict as assert } from "node:assert";
import { deliver } from "../../../components/hostFiles/delivery";
import { generatedKey } from "../../../components/hostFiles/encryptionConfiguration";
import { restoreKeyFiles } from "../../../components/hostFiles/restoreKeys";
import { HostFolder } from "../../support/hostFolder";

describe("a master that does not run 'kubeadm join'", () => {
    const host = new HostFolder();
    after(() => host.remove());

    it("takes the keys for restores from the join's files, and no others", () => {
        const pki = "etc/kubernetes/pki";
        const keys = restoreKeyFiles(Buffer.alloc(32).toString("base64"), [generatedKey(1, "one")]);
        const other = (name: string) => ({ path: `/${pki}/${name}`, mode: "0600", content: "other" });
        const input = host.relocate(deliver([other("ca.key"), ...keys, other("sa.key")]));
        const script = `receive_restore_keys; cd ${pki}; stat --format '%a %n' *`;
        const { stdout, stderr } = host.run(["control-plane/restore-keys"], script, { input });
        assert.equal(stdout, "600 kubeadm-ha-retired-keys.yaml\n600 kubeadm-ha-snapshot-key.txt\n", stderr);
        assert.equal(host.read(`${pki}/kubeadm-ha-retired-keys.yaml`), keys[1].content);
    });
});

describe("a master that gets another snapshot key", () => {
    const host = new HostFolder();
    after(() => host.remove());

    it("keeps each earlier one for root, because uploaded snapshots need it", () => {
        const [one, two, three] = [1, 2, 3].map((fill) =>
            restoreKeyFiles(Buffer.alloc(32, fill).toString("base64"), []),
        );
        for (const keys of [one, one, two, one, three]) {
            const input = host.relocate(deliver(keys));
            const { status, stderr } = host.run(["control-plane/restore-keys"], "receive_restore_keys", { input });
            assert.equal(status, 0, stderr);
        }
        const name = "etc/kubernetes/pki/kubeadm-ha-snapshot-key.txt";
        assert.equal(host.read(name).trim(), three[0].content);
        const spared = host.run([], `find ${name}.* -perm 600`).stdout.split("\n").filter(Boolean);
        assert.deepEqual(spared.map((file) => host.read(file).trim()).sort(), [one[0].content, two[0].content].sort());
    });
});
