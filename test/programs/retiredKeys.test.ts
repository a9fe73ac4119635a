import { strict as assert } from "node:assert";
import {
    encryptionConfiguration,
    encryptionFile,
    generatedKey,
} from "../../components/hostFiles/encryptionConfiguration";
import { keyRing } from "../../components/hostFiles/keyRing";
import { retiredKeysOnMasters } from "../../components/hostFiles/restoreKeys";
import { ContainerMaster } from "../support/containerMaster";

const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const secrets = new Map([1, 2].map((generation) => [generation, Buffer.alloc(32, generation).toString("base64")]));
const [first, second] = [...secrets].map(([generation, secret]) => generatedKey(generation, secret));

const configuration = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: { name: m1 }
localAPIEndpoint: { advertiseAddress: 192.0.2.11 }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: VERSION
encryptionAlgorithm: ECDSA-P256
apiServer:
  extraArgs: [{ name: encryption-provider-config, value: ${encryptionFile} }]
`;

const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com" },
    spec: {
        ...{ group: "example.com", scope: "Cluster", names: { plural: "widgets", kind: "Widget" } },
        versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
};

/** Right after a restore, a master does not reach the pods of webhooks. */
const deadWebhook = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "dead" },
    webhooks: [
        {
            ...{ name: "dead.example.com", sideEffects: "None", admissionReviewVersions: ["v1"] },
            clientConfig: { url: "https://127.0.0.1:9443" },
            rules: [{ operations: ["*"], apiGroups: [""], apiVersions: ["*"], resources: ["secrets"] }],
        },
    ],
};

describe("restored data that a retired key has encrypted, with etcd and API servers", function () {
    this.timeout(600_000);
    let master: ContainerMaster;

    before(async function () {
        if (process.getuid?.() !== 0) {
            this.skip();
        }
        master = new ContainerMaster();
        await master.start(":");
        await master.shell(
            `sed "s/VERSION/$(kubeadm version --output short)/" >kubeadm.yaml
            for phase in 'certs all' 'kubeconfig all' 'etcd local' 'control-plane apiserver'; do kubeadm init phase $phase --config kubeadm.yaml; done
            cp /etc/kubernetes/{super-admin,admin}.conf`,
            configuration,
        );
        await master.startStaticPod("etcd");
        await useKey(1, ["secrets", "widgets.example.com"]);
        await master.startStaticPod("kube-apiserver");
        await master.until(`${kubectl} get --raw /readyz && ${kubectl} get namespace default`);
        await create(definition);
        await master.shell(`${kubectl} create secret generic login --from-literal password=kept
            ${kubectl} wait --for condition=Established crd widgets.example.com`);
        await create({ apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "one" } });
        await create(deadWebhook);
    });
    after(() => master?.remove());

    it("gets the present key, or none if its resource is no longer encrypted", async () => {
        await useKey(2, ["secrets"]);
        assert.equal(
            await afterRestore([first]),
            `default/login ${second.name}\none identity\n${second.name} identity`,
        );
        assert.doesNotMatch(await master.shell(`cat ${encryptionFile}`), new RegExp(first.name));
    });

    it("becomes plain text after 'encryption: false'", async () => {
        await master.shell(`rm ${encryptionFile}; sed -i /encryption-provider-config/d ${manifest}`);
        assert.equal(await afterRestore([first, second]), "default/login identity\none identity\nidentity");
    });

    function create(object: object): Promise<string> {
        return master.shell(`${kubectl} create --validate=false --filename -`, JSON.stringify(object));
    }

    function useKey(generation: number, resources: string[]): Promise<string> {
        return master.shell(`cat >${encryptionFile}`, encryptionConfiguration({ generation, resources }, secrets));
    }

    /** Does what `follow-restore` does about keys. Returns those of the objects, and those that later snapshots name. */
    async function afterRestore(retired: (typeof first)[]): Promise<string> {
        await master.shell(`cat >/etc/kubernetes/pki/${retiredKeysOnMasters}`, keyRing(retired));
        await master.shell(`ctr --namespace k8s.io tasks delete --force kube-apiserver
            ctr --namespace k8s.io containers delete kube-apiserver`);
        await master.startStaticPod("kube-apiserver");
        const keys = await master.shell(`set -uo pipefail
            export STEP_LIB=$PWD/scripts/lib STEP_NAME=test STEP_LOG=$PWD/step.log NODE_NAME=m1 ROLE=master ETCD=stacked
            . $STEP_LIB/control-plane/retired-keys.sh
            trap 'tail step.log >&2' EXIT
            leave_retired_keys
            await_api_server
            note_present_keys
            objects_of secrets
            objects_of widgets.example.com
            ${kubectl} get namespace kube-system --output "jsonpath={.metadata.annotations.$keys_annotation}"`);
        assert.equal(
            await master.shell(`${kubectl} get secret login --output jsonpath={.data.password}`),
            btoa("kept"),
        );
        assert.equal(await master.shell("ctr --namespace k8s.io containers list --quiet"), "etcd\nkube-apiserver\n");
        return keys;
    }
});
