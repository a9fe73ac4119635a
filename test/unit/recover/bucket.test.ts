import { strict as assert } from "node:assert";
import { type Bucket, signedHeaders } from "../../../cli/bucket";
import { forgetLostCluster } from "../../../cli/recover/allLost";
import { restorableInWords } from "../../../cli/recover/restorable";
import { run } from "../../../cli/snapshot/main";
import { clustersInState } from "../../../cli/stack/clusterInState";
import type { Stack } from "../../../cli/stack/stack";
import { addMissingS3Secret } from "../../../components/migrations/4-s3Secret";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { recordedSnapshot } from "../../support/formats/fixtures";
import { S3StandIn, s3Error } from "../../support/s3StandIn";

describe("the bucket, with all masters dead", () => {
    const names = Array.from({ length: 12 }, (_, index) => `2027-01-${10 + index}T06-30-00Z`);
    const recorded = recordedSnapshot("0.6.0");
    const { env } = process;
    let server: S3StandIn;
    let bucket: Bucket | undefined;
    beforeEach(async () => {
        process.env = { ...env, no_proxy: "127.0.0.1" };
        server = new S3StandIn();
        const login = { accessKeyId: "tests", secretAccessKey: "secret" };
        bucket = { endpoint: await server.start(), bucket: "snapshots", region: "us-east-1", prefix: "a+b", ...login };
        for (const key of [...names.map((name) => `a+b${name}.tar.gz.age`), "a+b2/2028-01-01T00-00-00Z.tar.age"]) {
            server.objects.set(key, Buffer.from("x"));
        }
    });
    afterEach(() => {
        process.env = env;
        server.stop();
    });

    /** A host without a connection fails at once. */
    function stackWith(masters: object[]): Stack {
        const cluster = {
            name: "prod",
            masters,
            etcdHosts: masters,
            workers: [],
            loadBalancers: [],
            bucket,
            snapshotKey: recorded.identity.trim(),
            applied: {},
        };
        return { clusters: async () => [cluster] } as unknown as Stack;
    }

    async function list(): Promise<[number, string]> {
        const { log, error } = console;
        const said: string[] = [];
        console.log = console.error = (words: string) => said.push(words);
        try {
            return [await run(stackWith([{ name: "m1" }]), { list: true }), said.join("\n")];
        } finally {
            Object.assign(console, { log, error });
        }
    }

    async function planOfAllLost(snapshot?: string): Promise<string> {
        const said: string[] = [];
        await forgetLostCluster({
            stack: stackWith([]),
            agreed: async () => false,
            snapshot,
            say: (one) => said.push(one),
        });
        return said.join("\n");
    }

    it("is listed from this machine, without the snapshots of other clusters", async () => {
        const [status, words] = await list();
        assert.deepEqual([status, words.match(/^\S+(?= +\(S3\))/gm)], [0, [...names].reverse()]);
    });

    it("is not called the only place if a host that answers has snapshots", () => {
        const local = [{ host: "m2", name: "2027-01-01T00-00-00Z", taken: "2027-01-01T00:00:00Z", size: 1 }];
        assert.match(restorableInWords(undefined, local).join(), /^m2 still has the snapshot 2027[^,]*$/);
    });

    it("has its newest snapshot checked and named before the user agrees to --all-lost", async () => {
        await assert.rejects(planOfAllLost(), /2027-01-21T06-30-00Z is damaged .* --snapshot with one of: 2027-01-20T/);
        server.objects.clear();
        server.objects.set(`a+b${recorded.name}.tar.gz.age`, recorded.object);
        assert.match(await planOfAllLost(), new RegExp(`restore: ${recorded.name}, the newest of 1 `));
    });

    it("is not taken for empty if it cannot be listed", async () => {
        server.fault = () => s3Error(403, "AccessDenied", "Access Denied");
        const [status, words] = await list();
        assert.equal(status, 1);
        assert.match(words, /this machine: snapshots cannot be listed at .*: AccessDenied: Access Denied/);
        await assert.rejects(planOfAllLost(), /AccessDenied.*\nFix that. To create an empty cluster instead/);
        assert.match(await planOfAllLost("none"), /not known whether there is a snapshot to restore: .*AccessDenied/);
    });

    it("may be empty, or not exist", async () => {
        server.objects.clear();
        assert.match(await planOfAllLost(), /no snapshot to restore: the bucket has none/);
        bucket = undefined;
        assert.match(await planOfAllLost(), /no snapshot to restore: snapshots.s3 is not set/);
        assert.equal((await list())[0], 1);
    });

    it("is known from the state, with the secret of the state or else of the configuration", () => {
        const s3 = { endpoint: "https://s3.example.com", bucket: "b", accessKeyId: "id" };
        const resources = ["one", "two"].map((name) => ({
            urn: `urn:pulumi:prod::own::${clusterType}::${name}`,
            type: clusterType,
            outputs: { applied: { config: { snapshots: { s3 } } }, ...(name === "one" && { s3SecretAccessKey: "1" }) },
        }));
        const clusters = clustersInState(JSON.stringify({ deployment: { resources } }));
        addMissingS3Secret(clusters, { "own:s3SecretAccessKey": "2" });
        assert.deepEqual(
            clusters.map(({ bucket }) => `${bucket.region} ${bucket.prefix} ${bucket.secretAccessKey}`),
            ["us-east-1 one/ 1", "us-east-1 two/ 2"],
        );
    });

    // Source: https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html, "Get Bucket (List Objects)"
    it("gets the signature of AWS's example", () => {
        const { authorization } = signedHeaders(
            new URL("https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J"),
            {
                region: "us-east-1",
                accessKeyId: "AKIAIOSFODNN7EXAMPLE",
                secretAccessKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
            },
            new Date("2013-05-24T00:00:00Z"),
        );
        assert.match(authorization, /Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7$/);
    });
});
