import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import { ageKey } from "../../components/hostFiles/ageKey";
import { generatedKey } from "../../components/hostFiles/encryptionConfiguration";
import { keyRing } from "../../components/hostFiles/keyRing";
import { snapshotKeyOnMasters } from "../../components/hostFiles/restoreKeys";
import { type S3Answer, S3StandIn, s3Error } from "../support/s3StandIn";
import { StoreHost } from "../support/storeHost";

describe("stored snapshots, with age", () => {
    const name = "2026-01-01T00-00-00Z";
    const local = `var/lib/kubeadm-ha/snapshots/${name}`;
    const data = randomBytes(100_000).toString("hex") + "\0".repeat(2_000_000);
    const { identity, recipient } = ageKey(randomBytes(32));
    const store = `store_snapshot ${name}`;
    const storeInParts = `largest_upload=50000 part_size=50000; ${store}`;
    const fetch = `fetch_snapshot ${name} fetched`;
    let bucket: S3StandIn;
    let host: StoreHost;
    beforeEach(async () => {
        bucket = new S3StandIn();
        host = new StoreHost(await bucket.start());
        host.configure({ RECIPIENTS: recipient });
        host.write("run/kubeadm-ha/snapshot-identity", identity);
        host.write(`${local}.db`, data);
        host.write(`${local}.conf`, `size=${data.length}\n`);
    });
    afterEach(() => {
        bucket.stop();
        host.remove();
    });

    it("are compressed, and come back unchanged", async () => {
        await succeeds(store);
        assert.deepEqual(bucket.keys, [`k8s${name}.tar.gz.age`]);
        assert.ok(stored().length < data.length / 10);
        await assertComesBack();
    });

    it("contain their encryption keys, which a master that lacks them gets with the snapshot key", async () => {
        const key = generatedKey(2, randomBytes(32).toString("base64"));
        host.write("run/kubeadm-ha/key-ring.yaml", keyRing([key]));
        await succeeds(". scripts/steps/store-snapshots.sh <<<'#last'");
        await succeeds(store);
        await assertComesBack();
        assert.ok(
            !(host.read(`fetched/${name}.conf`) + host.read("etc/kubeadm-ha/snapshot-store.conf")).includes(key.secret),
        );
        const requireKey = (sealed: string): string =>
            `. "$STEP_LIB/control-plane/retired-keys.sh"; require_keys ${name} ${key.name} "${sealed}"`;
        host.write(`etc/kubernetes/pki/${snapshotKeyOnMasters}`, identity);
        await fails(requireKey(""), /is encrypted with key2-\w+, which the cluster no longer has/);
        await succeeds(requireKey(`$(value_in fetched/${name}.conf sealedKeys)`));
        await succeeds("mv etc/kubernetes/pki/kubeadm-ha-{uploaded,retired}-keys.yaml");
        await succeeds(requireKey(""));
    });

    const passingFaults: Record<string, S3Answer> = {
        "an error of the server": s3Error(503, "SlowDown"),
        "a broken download": { status: 200, body: "age-", headers: { "content-length": "1000" } },
    };
    for (const [title, answer] of Object.entries(passingFaults)) {
        it(`come back after ${title}`, async () => {
            await succeeds(store);
            let downloads = 0;
            bucket.fault = ({ action }) => action === "GET" && downloads++ === 0 && answer;
            await assertComesBack();
        });
    }

    it("are deleted again if other bytes come back", async () => {
        bucket.fault = ({ action }) => action === "GET" && { status: 200, body: "other" };
        await fails(store, /differs from what was sent/);
        assert.deepEqual(bucket.keys, []);
    });

    it("stay in the bucket if they only cannot be read back", async () => {
        bucket.fault = ({ action }) => action === "GET" && s3Error(403, "AccessDenied");
        await fails(store, /cannot be read back/);
        assert.equal(bucket.keys.length, 1);
    });

    it("are sent in parts if they are too large for one request", async () => {
        bucket.hasObjectLock = true;
        bucket.fault = ({ body }) => body.length > 50_000 && s3Error(400, "EntityTooLarge");
        await succeeds(storeInParts);
        await assertComesBack();
    });

    it("leave no parts if one is refused", async () => {
        bucket.fault = ({ query }) => query.get("partNumber") === "2" && s3Error(403, "AccessDenied");
        await fails(storeInParts, /cannot be stored.*AccessDenied/);
        assert.deepEqual([bucket.keys, bucket.parts], [[], []]);
    });

    it("leave no parts if joining them fails with status 200", async () => {
        bucket.fault = ({ action, query }) =>
            action === "POST" && query.has("uploadId") && s3Error(200, "InternalError");
        await fails(storeInParts, /cannot be stored.*InternalError/);
        assert.deepEqual([bucket.keys, bucket.parts], [[], []]);
    });

    it("are called damaged if a byte has changed", async () => {
        await succeeds(store);
        for (const position of [stored().length - 1, 3000]) {
            stored()[position] ^= 1;
            await fails(fetch, /is damaged/);
        }
    });

    it("are not unpacked if the disk has room only for their compressed size", async () => {
        await succeeds(store);
        await fails(`df() { echo ${256 * 2 ** 20 + data.length}; }; ${fetch}`, /there is no room/);
        assert.ok(!host.has(`fetched/${name}.db`));
    });

    function stored(): Buffer {
        return [...bucket.objects.values()][0];
    }

    async function succeeds(script: string): Promise<string> {
        const { status, stdout, stderr } = await host.call(script);
        assert.equal(status, 0, stderr);
        return stdout;
    }

    async function fails(script: string, reason: RegExp): Promise<void> {
        const { status, stderr } = await host.call(script);
        assert.equal(status, 1, stderr);
        assert.match(stderr, reason);
        assert.doesNotMatch(stderr, /has stored/);
    }

    async function assertComesBack(): Promise<void> {
        await succeeds(`${fetch}; cmp ${local}.db fetched/${name}.db; cmp ${local}.conf fetched/${name}.conf`);
    }
});
