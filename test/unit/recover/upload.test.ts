import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { generateX25519Identity } from "age-encryption";
import { utils } from "ssh2";
import { recoverFromBucket } from "../../../cli/recover/fromBucket";
import { sharedAddresses, unfitSettings } from "../../../cli/recover/rebuildCheck";
import { identitiesIn, openUpload } from "../../../cli/recover/upload";
import { type Snapshot, storedSnapshots } from "../../../cli/snapshots";
import type { Stack } from "../../../cli/stack/stack";
import { uploadedCluster } from "../../../components/hostFiles/uploadedCluster";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { formatsWith, recordedSnapshot } from "../../support/formats/fixtures";
import { S3StandIn, s3Error } from "../../support/s3StandIn";

describe("an upload that this machine checks", () => {
    const { env } = process;
    const server = new S3StandIn();
    const recorded = recordedSnapshot("0.6.0");
    let endpoint: string;
    before(async () => {
        process.env = { ...env, no_proxy: "127.0.0.1" };
        endpoint = await server.start();
    });
    after(() => {
        process.env = env;
        server.stop();
    });

    async function open({ objectKey, object, identity }: typeof recorded, name?: string) {
        server.objects.clear();
        server.objects.set(objectKey, object);
        const prefix = objectKey.replace(/[^/]*$/, "");
        const bucket = { endpoint, bucket: "snapshots", region: "r", prefix, accessKeyId: "a", secretAccessKey: "s" };
        const stored = (await storedSnapshots(bucket)) as Snapshot[];
        return openUpload({ bucket, stored, name, identities: [identity.trim()], say: () => {} });
    }

    for (const format of formatsWith("snapshots")) {
        it(`is whole if ${format} has written it`, async () => {
            const { snapshot, kubernetes } = await open(recordedSnapshot(format));
            assert.equal(snapshot.name, recordedSnapshot(format).name);
            assert.match(kubernetes, /^1\.\d+\.\d+$/);
        });
    }

    it("needs its key, and its name", async () => {
        await assert.rejects(
            open({ ...recorded, identity: await generateX25519Identity() }),
            /not encrypted for this key/,
        );
        await assert.rejects(open(recorded, "yesterday"), /has no snapshot yesterday. Its newest ones: \d{4}-/);
    });

    it("is damaged if a byte differs, or if its end is missing", async () => {
        const { length } = recorded.object;
        const changed = [3000, length - 1].map((at) =>
            recorded.object.map((byte, index) => byte ^ Number(index === at)),
        );
        for (const object of [...changed, recorded.object.subarray(0, length - 20), Buffer.from("<html>")]) {
            await assert.rejects(
                open({ ...recorded, object: Buffer.from(object) }),
                /is damaged .* Nothing was changed/,
            );
        }
    });

    it("is damaged also if that shows before the download has ended", async () => {
        const object = Buffer.concat([recorded.object.subarray(0, 3000), Buffer.alloc(20_000_000)]);
        await assert.rejects(open({ ...recorded, object }), /is damaged/);
    });

    it("is not left to --all-lost without a word of the hosts that it resets", async () => {
        const folder = mkdtempSync(join(tmpdir(), "key-"));
        const key = join(folder, "key.txt");
        writeFileSync(key, recorded.identity);
        server.objects.clear();
        server.objects.set(`prod/${recorded.name}.tar.gz.age`, recorded.object);
        const s3 = { endpoint, bucket: "snapshots", accessKeyId: "a" };
        const ofStackFile = {
            "kubeadm-ha:cluster": JSON.stringify(smallCluster({ snapshots: { s3 } })),
            "kubeadm-ha:s3SecretAccessKey": "s",
            "kubeadm-ha:sshPrivateKey": utils.generateKeyPairSync("ecdsa", { bits: 256 }).private,
        };
        const refusalOf = (settings: object): Promise<unknown> => {
            const state = () => JSON.stringify({ deployment: { secrets_providers: {} } });
            const stack = { name: "prod", state, settings: () => settings } as unknown as Stack;
            return recoverFromBucket({ stack, key, agreed: async () => false, say: () => {} });
        };
        try {
            await assert.rejects(refusalOf({}), /program of your own .*--all-lost.* resets the cluster's remaining/);
            await assert.rejects(refusalOf(ofStackFile), /lacks the cluster's CAs.*--all-lost.* resets the cluster's/);
        } finally {
            rmSync(folder, { recursive: true });
        }
    });

    it("is not called damaged if the server refuses it", async () => {
        server.fault = ({ action }) => action === "GET" && s3Error(403, "AccessDenied");
        await assert.rejects(open(recorded), /cannot be fetched .*403/).finally(() => {
            server.fault = () => false;
        });
    });
});

describe("a file with the key of uploads", () => {
    const folder = mkdtempSync(join(tmpdir(), "key-"));
    const key = recordedSnapshot("0.6.0").identity.trim();
    after(() => rmSync(folder, { recursive: true }));

    function read(content: string | Buffer): string[] {
        writeFileSync(join(folder, "key.txt"), content);
        return identitiesIn(join(folder, "key.txt"));
    }

    it("may come from age-keygen, npm or PowerShell, or be typed", () => {
        const forms = [`# created: today\n${key}\n`, `\n> snapshot\n\n${key}`, ` ${key.toLowerCase()} `];
        for (const content of [...forms, Buffer.from(`\ufeff${key}\r\n`, "utf16le")]) {
            assert.deepEqual(read(content), [key]);
        }
    });

    it("is refused if the key has a typo, which is not shown, or is a public one", () => {
        assert.throws(
            () => read(key.slice(0, -1)),
            /^Error: The key in \S+ is incomplete, or has a typo. Nothing was changed.$/,
        );
        assert.throws(
            () => read("age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"),
            /has no private key/,
        );
    });
});

describe("the stack file for a restore without the state", () => {
    const original = planCluster(smallCluster({ encryption: { generation: 2 }, pki: { administrator: 2 } }));
    const uploaded = JSON.parse(JSON.stringify(uploadedCluster(original, {}, "")));

    it("may be that of the original", () => {
        assert.deepEqual(unfitSettings(original, true, uploaded, original.kubernetesVersion), []);
    });

    it("is told all values that the data needs", () => {
        const plan = planCluster(smallCluster({ encryption: false, network: { serviceSubnet: "10.100.0.0/16" } }));
        assert.deepEqual(
            unfitSettings(plan, true, uploaded, "1.34.3").map((reason) => reason.split(" ")[0]),
            ["kubernetesVersion", "network.serviceSubnet", "encryption", "pki.administrator"],
        );
    });

    it("of a rehearsal must not have the original's address", () => {
        assert.equal(sharedAddresses(original, uploaded).length, 1);
        assert.deepEqual(sharedAddresses({ ...original, endpoint: "192.0.2.200:6443" }, uploaded), []);
    });
});
