import { strict as assert } from "node:assert";
import { generateKeyPairSync } from "node:crypto";
import { basename } from "node:path";
import { readKeys, readKeysOfSnapshots } from "../../../cli/recover/keysOnHosts";
import { addonObjects, fieldManagers, type Ownership, ownershipOf, releasesIn } from "../../../cli/recover/ownership";
import { checkedMembers, foundCluster, type Member } from "../../../cli/recover/ownershipCheck";
import { earlierRecovery, recoveredState } from "../../../cli/recover/recoveredState";
import { encryptionConfiguration, generatedKey } from "../../../components/hostFiles/encryptionConfiguration";
import { placesOf } from "../../../components/hostFiles/places";
import { restoreKeyFiles } from "../../../components/hostFiles/restoreKeys";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { externalCa, hostKey, smallCluster } from "../../support/configs/examples";
import { testCa } from "../../support/pki/testCa";
import { pkiOnMasters, recoveredFacts, recoveredSecrets } from "../../support/recoveredCluster";

type Answers = Record<string, Partial<Ownership>>;

const external: Partial<ClusterConfig> = {
    etcd: { topology: "external", hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] },
};
const onMasters = (answer: Partial<Ownership>): Answers => ({ m1: answer, m2: answer, m3: answer });
const withKeys = (...key: string[]): Partial<Ownership> => ({ key: [...key, "identity"], encrypted: ["secrets"] });

/** The answers of a healthy cluster with these changes. */
function asked(answers: Answers = {}, config = smallCluster()): Member[] {
    return placesOf(planCluster(config)).map(({ name, role, address }) => {
        const common = `role=${role}\nname=${name}\nid=0a\nca=c1\n${role === "load-balancer" ? "" : "version=1.37.2\n"}`;
        const nodes = ["m1 master", "m2 master", "m3 master", "w1 worker"].map((node) => `node=${node} True\n`);
        const ofMaster =
            role === "master"
                ? `etcd=stacked\ndigest=d1  ca.key\nobject=Namespace <none> kube-flannel\n${nodes.join("")}`
                : "";
        return { name, role, address, answer: { ...ownershipOf(common + ofMaster), ...answers[name] } };
    });
}

function found(answers: Answers = {}, changes: Partial<ClusterConfig> = {}) {
    const config = smallCluster(changes);
    const plan = planCluster(config);
    return foundCluster(plan, config.encryption, addonObjects(plan).network, checkedMembers(asked(answers, config)));
}

describe("recover --state", () => {
    const refused: [string, RegExp, Answers, Partial<ClusterConfig>?][] = [
        ["a new host", /w1 is no worker of a cluster.*remove its entry/, { w1: { role: [] } }],
        ["swapped addresses", /m2 is the master m3 of its cluster/, { m2: { name: ["m3"] } }],
        ["a host in another role", /w1 is the master w1/, { w1: { role: ["master"] } }],
        ["a host of another cluster", /lb and m1 belong to different clusters/, { lb: { ca: ["c2"] } }],
        ["another cluster with the same CA", /w1 belongs to another stack.*0b/, { w1: { id: ["0b"] } }],
        ["an id that is no id", /m1 has a damaged file/, { m1: { id: ["'"] } }],
        ["masters that disagree", /m1 and m3 differ in ca\.key/, { m3: { digest: ["d2  ca.key"] } }],
        ["a master that lacks a key", /m1 and m2 differ in ca\.key/, { m2: { digest: [] } }],
        ["a CA rotation", /CA rotation is unfinished on m1,/, { m1: { ca: ["c1", "c2"] } }],
        ["a rotation that has not begun", /pki\.rotate is none in the cluster/, {}, { pki: { rotate: "trust" } }],
        ["another generation", /pki\.generation is 2 in the cluster, and 1/, onMasters({ generation: ["2"] })],
        ["a forgotten external CA", /pki\.external is set in the cluster/, onMasters({ externalCa: ["yes"] })],
        ["a forgotten adoption", /adopt is true in the cluster/, onMasters({ adopted: ["yes"] })],
        ["another topology", /etcd\.topology is stacked in the cluster/, {}, external],
        ["a second pod network", /does not have the pod network/, onMasters({ object: ["Node <none> m1 <none>"] })],
        ["Cilium beside flannel", /does not have the pod network/, {}, { network: { cni: "cilium" } }],
        ["a cluster that is down", /No API server answers/, onMasters({ node: [] })],
        ["an unlisted master", /lacks the master m4/, { m1: { node: ["m4 master True"] } }],
        [
            "an unlisted member of etcd",
            /lacks the etcd member https:\/\/192\.0\.2\.32:2379\./,
            onMasters({ etcd: ["external"], etcdServers: ["https://192.0.2.31:2379,https://192.0.2.32:2379"] }),
            external,
        ],
        ["the version before an upgrade", /is 1\.37\.3 in the cluster/, { m1: { version: ["1.37.2", "1.37.3"] } }],
        ["encryption that the cluster lacks", /are none on the masters/, {}, { encryption: {} }],
        [
            "encryption that is switched off",
            /and none in the stack file/,
            onMasters(withKeys("key1-aaaaaaaa")),
            { encryption: false },
        ],
        [
            "a forgotten phase",
            /are 1, 2, plain text for secrets on/,
            onMasters(withKeys("key1-aaaaaaaa", "key2-bbbbbbbb")),
        ],
        [
            "two keys of a generation",
            /key1-aaaaaaaa, key1-bbbbbbbb/,
            { ...onMasters(withKeys("key1-aaaaaaaa")), m3: withKeys("key1-bbbbbbbb") },
        ],
    ];
    for (const [what, words, answers, changes] of refused) {
        it(`refuses ${what}`, () => {
            assert.throws(() => found(answers, changes), new RegExp(`${words.source}.*Nothing was changed`, "s"));
        });
    }

    it("does not advise 'lost: true' for a host that answers with an error", () => {
        const [{ answer: _, ...first }, ...others] = asked();
        assert.throws(
            () => checkedMembers([{ ...first, silent: "disk full", failedAt: "command" }, ...others]),
            ({ message }) => message.includes("answers with an error: disk full") && !message.includes("lost: true"),
        );
    });

    it("names each host that does not answer", () => {
        const hosts = asked().map(({ answer, ...host }) => ({
            ...host,
            ...(/m2|w1/.test(host.name) ? { silent: "off", failedAt: "connection" } : { answer }),
        }));
        assert.throws(() => checkedMembers(hosts), /m2 does not answer: off.*lost: true.*w1 does not answer/s);
    });

    it("accepts an unfinished upgrade, a lost master, an unlisted worker, and hosts without an id", () => {
        const masters = smallCluster().masters.map((one) => ({ ...one, lost: one.name === "m3" }));
        const answers = { m1: { id: [], node: [] }, m2: { version: ["1.36.3", "1.37.2"] }, lb: { id: [], ca: [] } };
        const { formerId, unlisted } = found(answers, { masters, workers: [] });
        assert.deepEqual({ formerId, unlisted }, { formerId: "0a", unlisted: ["w1"] });
    });

    it("keeps the encryption and the audit log that a cluster has, and adds neither", () => {
        const audit = ["/etc/kubeadm-ha/audit/kubeadm-ha-audit-policy.yaml"];
        assert.deepEqual(found(onMasters({ ...withKeys("key3-aaaaaaaa"), audit })).kept, {
            audit: "metadata",
            encryption: { resources: ["secrets"], generation: 3 },
        });
        assert.deepEqual(found(onMasters({ audit: ["/etc/own-policy.yaml"] })).kept, {});
    });

    it("continues with hosts that have the former or the new id, but takes none back from a later stack", () => {
        assert.equal(checkedMembers(asked({ w1: { id: ["0b"] } }), ["0a", "0b"]).length, 5);
        assert.throws(() => checkedMembers(asked(), ["09", "0b"]), /m1 belongs to another stack than this one/);
    });

    it("finds the field managers of add-ons and labels", () => {
        const objects = [
            ...addonObjects(planCluster(smallCluster())).all,
            { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "plain" } },
        ];
        const lines = [
            "DaemonSet   kube-flannel   kube-flannel-ds   other,pulumi-kubernetes-01",
            "ConfigMap   default   plain   pulumi-kubernetes-02",
            "Node   <none>   w1   pulumi-kubernetes-03",
            "Node   <none>   m1   <none>",
        ];
        assert.deepEqual(fieldManagers(ownershipOf(lines.map((line) => `object=${line}\n`).join("")), objects), {
            "daemonset-kube-flannel-kube-flannel-ds": "pulumi-kubernetes-01",
            "configmap-plain": "pulumi-kubernetes-02",
            "node-w1": "pulumi-kubernetes-03",
        });
    });

    it("finds the releases of the stack file, and no others", () => {
        const addons = ["installed", "new"].map((name) => ({
            name,
            chart: `oci://example.com/${name}`,
            version: "1.0.0",
        }));
        const answer = ownershipOf("release=kube-system/installed\nrelease=other/new\n");
        assert.deepEqual(releasesIn(answer.release, planCluster(smallCluster({ addons }))), [
            { resource: "listed-installed", name: "installed", namespace: "kube-system" },
        ]);
    });

    describe("reads", () => {
        const read = (answers: Answers, changes: Partial<ClusterConfig>, files: Record<string, string> = {}) =>
            readKeys("prod", planCluster(smallCluster(changes)), found(answers, changes), async (host, paths) => {
                const issued = (path: string) => (path.endsWith(".key") ? testCa.privateKey : testCa.certificate);
                return Object.fromEntries(
                    paths.map((path) => [path, files[`${host} ${path}`] ?? pkiOnMasters[path] ?? issued(path)]),
                );
            });
        const filesOf = (values: object): string[] => Object.keys(values["prod-recovered-pki-1"]).sort();

        it("the keys of all masters in an interrupted phase of a rotation", async () => {
            const keys = new Map([
                [1, "one"],
                [2, "two"],
            ]);
            const file = (rotate?: "read") =>
                encryptionConfiguration({ resources: ["secrets"], generation: 1, rotate }, keys);
            const values = await read(
                { ...onMasters(withKeys("key1-aaaaaaaa")), m2: withKeys("key1-aaaaaaaa", "key2-bbbbbbbb") },
                { encryption: { rotate: "read" } },
                { "m1 kubeadm-ha-encryption.yaml": file(), "m2 kubeadm-ha-encryption.yaml": file("read") },
            );
            assert.deepEqual(values, {
                "prod-recovered-pki-1": pkiOnMasters,
                "prod-recovered-encryption-key-1": "one",
                "prod-recovered-encryption-key-2": "two",
            });
        });

        it("the keys of snapshots from whichever master has them", async () => {
            const snapshotKey = Buffer.alloc(32, 7).toString("base64");
            const retired = [generatedKey(1, "one"), generatedKey(2, "two")];
            const filesOf = (keys: typeof retired) =>
                Object.fromEntries(restoreKeyFiles(snapshotKey, keys).map((one) => [basename(one.path), one.content]));
            const files = { m1: {}, m2: filesOf(retired.slice(0, 1)), m3: filesOf(retired) };
            const masters = Object.entries(files).map(([name, own]) => ({
                name,
                answer: { restoreKeys: Object.keys(own) },
            }));
            const keys = await readKeysOfSnapshots({ ...found({}, {}), masters }, async (host) => files[host]);
            assert.deepEqual(keys, { snapshotKey, retired });
        });

        it("the keys that a managed cluster has brought", async () => {
            const providers = [{ secretbox: { keys: [{ name: "key1", secret: "own" }] } }, { identity: {} }];
            const brought = { resources: ["secrets"], providers, areInUse: true };
            const file = encryptionConfiguration(
                { resources: ["secrets"], generation: 1 },
                new Map([[1, "one"]]),
                brought,
            );
            const values = await read(
                onMasters({ ...withKeys("key1-aaaaaaaa", "key1"), adopted: ["managed"] }),
                { adoption: "managed", network: { cni: "none" } },
                { "m1 kubeadm-ha-encryption.yaml": file },
            );
            assert.deepEqual(
                [values["prod-recovered-brought-encryption-keys"], values["prod-recovered-encryption-key-1"]],
                [brought, "one"],
            );
        });

        it("only the key for tokens if the user has the CAs", async () => {
            const values = await read(onMasters({ externalCa: ["yes"] }), { pki: { external: externalCa } });
            assert.deepEqual(filesOf(values), ["sa.key", "sa.pub"]);
        });

        it("the certificates of an external etcd in place of its CA's key", async () => {
            const files = filesOf(await read(onMasters({ etcd: ["external"] }), external));
            assert.deepEqual(
                files.filter((file) => /etcd.*key$/.test(file)),
                ["e1-etcd-healthcheck-client", "e1-etcd-peer", "e1-etcd-server", "pki-etcd-client"].map(
                    (name) => `prod-${name}.key`,
                ),
            );
        });

        it("no key that is not that of its certificate", async () => {
            const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
            for (const key of [privateKey.export({ type: "sec1", format: "pem" }) as string, "damaged"]) {
                await assert.rejects(read({}, {}, { "m1 ca.key": key }), /ca\.key is not the key of ca\.crt/);
            }
        });
    });

    describe("the state", () => {
        const state = (...types: string[]): string =>
            JSON.stringify({
                deployment: { secrets_providers: {}, resources: types.map((type) => ({ type, urn: "urn::one" })) },
            });

        it("must be empty, and able to encrypt", () => {
            assert.equal(earlierRecovery(state("pulumi:pulumi:Stack", "pulumi:providers:tls"), "prod"), undefined);
            assert.throws(() => earlierRecovery(state("kubeadm:index:KubeadmCluster"), "prod"), /is not empty/);
            assert.throws(
                () => earlierRecovery('{"deployment":{}}', "prod"),
                /names no secrets provider.*\n.*Pulumi Cloud.*'pulumi stack init prod --secrets-provider passphrase'/,
            );
        });

        it("has the ids for the next run, and keys only as secrets", () => {
            const facts = { ...recoveredFacts, formerId: "0a" };
            const secrets = recoveredSecrets("prod");
            const written = recoveredState(state(), {
                project: "p",
                stack: "prod",
                id: "0b",
                outputs: { endpoint: "" },
                facts,
                secrets,
            });
            assert.deepEqual(earlierRecovery(written, "prod"), { id: "0b", formerId: "0a" });
            const plain = JSON.stringify(JSON.parse(written), (key, value) => (key === "plaintext" ? "" : value));
            assert.doesNotMatch(plain, /PRIVATE KEY|cmVjb3ZlcmVk/);
        });
    });
});
