import { strict as assert } from "node:assert";
import { availabilityWarnings } from "../../../components/adoption/availability";
import { broughtKeys } from "../../../components/adoption/broughtKeys";
import { previousCluster } from "../../../components/cluster/previousCluster";
import { dueRollouts } from "../../../components/cluster/work/dueRollouts";
import { encryptionConfiguration } from "../../../components/hostFiles/encryptionConfiguration";
import { planCluster } from "../../../config/clusterPlan";
import { pairCluster, smallCluster } from "../../support/configs/examples";
import { handMadeFiles } from "../../support/editedManifests";

describe("an adopted cluster", () => {
    const [first, ...others] = smallCluster().masters;
    const adopted = (more) =>
        planCluster(
            smallCluster({ masters: [{ ...first, adopt: true }, ...others], network: { cni: "none" }, ...more }),
        );
    const managed = (more) => adopted({ adoption: "managed", ...more });

    it("waits for the applications of its workers when they get a new containerd", () => {
        const { containerd } = dueRollouts(adopted({ containerd: { upgrade: true } }), previousCluster({}, "c"));
        assert.deepEqual(containerd.nodes, ["m1", ...smallCluster().workers.map(({ name }) => name)]);
    });

    it("only gets a warning for networks that a new cluster could not have", () => {
        assert.match(adopted({ network: { cni: "none", podSubnet: "10.0.0.0/8" } }).warnings.join(), /overlaps/);
        assert.match(managed({ network: { cni: "none", podSubnet: "10.1.0.0/24" } }).warnings.join(), /too small/);
    });

    it("is not highly available while its endpoint leads to one host", () => {
        const plan = adopted({ loadBalancer: undefined, endpoint: "api.example.com:6443" });
        assert.match(availabilityWarnings(plan, [first.host]).join(), /leads only to m1/);
        assert.match(availabilityWarnings(adopted({}), []).join(), /single load balancer/);
        assert.deepEqual(availabilityWarnings(plan, ["192.0.2.100"]), []);
        assert.deepEqual(availabilityWarnings(planCluster(pairCluster()), []), []);
    });

    describe("with its own EncryptionConfiguration", () => {
        const apiServer = {
            extraArgs: [{ name: "encryption-provider-config", value: "/keys/enc.yaml" }],
            extraVolumes: [{ name: "keys", hostPath: "/etc/kubernetes/files", mountPath: "/keys" }],
        };
        const files = { "enc.yaml": handMadeFiles["/etc/kubernetes/enc/enc.yaml"] };
        const own = () => broughtKeys(adopted({ kubeadm: { files, clusterConfiguration: { apiServer } } }));

        it("keeps its key through all phases, and writes with it only until the first new one", () => {
            let keys = broughtKeys(adopted({}), own());
            const phases = [
                { generation: 0, rotate: "read" },
                {},
                { rotate: "decrypt" },
                { generation: 0, rotate: "read" },
            ];
            const providers = phases.map((encryption, index) => {
                const plan = managed({ encryption });
                keys = broughtKeys(plan, keys, phases[index - 1]?.rotate === "decrypt");
                return encryptionConfiguration(plan.encryption, new Map([[1, "new"]]), keys)
                    .match(/aescbc|identity|secretbox/g)
                    .join();
            });
            assert.deepEqual(providers, [
                "aescbc,identity,secretbox",
                "secretbox,aescbc,identity",
                "identity,aescbc,secretbox",
                "identity,aescbc,secretbox",
            ]);
        });

        it("needs its key until a decryption has got to its end", () => {
            const decrypting = managed({ encryption: { rotate: "decrypt" } });
            const keys = broughtKeys(decrypting, own());
            assert.throws(() => broughtKeys(managed({}), keys), /API servers could not read it/);
            const urn = "urn:pulumi:s::p::kubeadm:index:KubeadmCluster";
            const outputs = { update: "/usr/local/lib/kubeadm-ha/step encrypt-again 1-decrypt secrets" };
            const state = { [`${urn}::c`]: {}, [`${urn}$command:remote:Command::c-encryption`]: { outputs } };
            const isDecrypted = previousCluster(state, "c").encryptionPhase.rotate === "decrypt";
            assert.deepEqual(broughtKeys(decrypting, keys, isDecrypted), keys);
            assert.equal(broughtKeys(managed({}), keys, isDecrypted).areInUse, false);
        });

        it("keeps a key that the user has replaced in the file", () => {
            const replaced = { "enc.yaml": files["enc.yaml"].replace(/secret: .*/, "secret: next") };
            const plan = managed({ kubeadm: { files: replaced, clusterConfiguration: { apiServer } } });
            const keys = broughtKeys(plan, own());
            assert.deepEqual(keys.providers.at(-1), own().providers[0]);
            assert.deepEqual(broughtKeys(plan, keys), keys);
        });

        it("refuses an 'encryption' that could not read all data", () => {
            assert.throws(() => broughtKeys(managed({}), own()), /API servers could not read it/);
            const plan = managed({ encryption: {} });
            assert.throws(
                () => broughtKeys(plan, { ...own(), resources: ["secrets", "configmaps"] }),
                /must be \[secrets, configmaps\]/,
            );
            assert.throws(() => broughtKeys(plan, { ...own(), providers: [{ kms: {} }] }), /has a KMS provider/);
        });
    });
});
