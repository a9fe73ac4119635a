import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { clustersInState } from "../../cli/stack/clusterInState";
import { encryptionFile } from "../../components/hostFiles/encryptionConfiguration";
import { formatsWith, known, recordedCluster, recordedSnapshot } from "../support/formats/fixtures";
import { bucketOnHosts } from "../support/formats/lentBucket";
import { writeRecorded } from "../support/formats/recordedFiles";
import { freeUrl, unpackImage } from "../support/loopbackEtcd";
import { S3StandIn } from "../support/s3StandIn";
import { StoreHost } from "../support/storeHost";

describe("snapshots that earlier versions have taken, with age and etcd", function () {
    this.timeout(120_000);

    let image: string;
    before(() => {
        image = mkdtempSync(join(tmpdir(), "etcd-"));
        unpackImage(image, "etcd");
    });
    after(() => rmSync(image, { recursive: true }));

    for (const format of formatsWith("snapshots")) {
        describe(format, () => {
            let bucket: S3StandIn;
            let host: StoreHost;
            let snapshot: ReturnType<typeof recordedSnapshot>;
            beforeEach(async () => {
                snapshot = recordedSnapshot(format);
                bucket = new S3StandIn();
                host = new StoreHost(await bucket.start());
                const files = recordedCluster(format)
                    .hosts.m1.files.filter(({ path }) => /^etc\/kube(rnetes|adm-ha)\//.test(path))
                    .map((file) => ({ ...file, content: file.content.replace(bucketOnHosts.endpoint, host.endpoint) }));
                writeRecorded(host.path, files);
            });
            afterEach(() => {
                bucket.stop();
                host.remove();
            });

            it("has its objects as it lay on the master", async () => {
                writeRecorded(host.path, snapshot.local);
                const { stdout } = await host.step("list-snapshots");
                assert.match(stdout, new RegExp(`^name=${snapshot.name}\tobstacle=\t`, "m"));
                rmSync(join(host.path, "etc/kubeadm-ha/snapshot-store.conf"));
                await assertRestores("no");
            });

            it("has its objects as it was uploaded, and the state still gives its key", async () => {
                bucket.objects.set(snapshot.objectKey, snapshot.object);
                const state = JSON.stringify(recordedCluster(format).state);
                assert.equal(clustersInState(state)[0].snapshotKey, snapshot.identity);
                host.write("run/kubeadm-ha/snapshot-identity", snapshot.identity);
                await assertRestores("yes");
            });

            /** Runs the step of `snapshot --test`. */
            async function assertRestores(stored: string): Promise<void> {
                const { status, stdout, stderr } = await host.step("test-restore", await containersOf(image));
                assert.equal(status, 0, stderr);
                assert.match(stdout, new RegExp(`^name=${snapshot.name}\nstored=${stored}$`, "m"));
                assert.match(stdout, /^nodes 2 /m);
                assert.ok(storedValue("configmaps").includes(known.inConfigMap));
                // Only an API server decrypts it (test/cluster/recordedSnapshots.test.ts). A key's name has its digest.
                const [key] = parse(host.read(encryptionFile)).resources[0].providers[0].secretbox.keys;
                assert.match(
                    storedValue("secrets").toString("latin1"),
                    new RegExp(`^k8s:enc:secretbox:v1:${key.name}:`),
                );
            }

            function storedValue(resource: string): Buffer {
                return Buffer.from(JSON.parse(host.read(resource)).kvs[0].value, "base64");
            }
        });
    }
});

/**
 * Shell functions that run the programs of etcd's image without containers, on free ports. Before the temporary etcd ends,
 * they save its known objects in the files `configmaps` and `secrets`. The cluster's own etcd is empty.
 */
async function containersOf(image: string): Promise<string> {
    const [clients, peers] = await Promise.all([freeUrl("127.0.0.1"), freeUrl("127.0.0.2")]);
    return `
        programs=${image}/usr/local/bin
        crictl() { [ "$1" = exec ] || echo etcd; }
        ctr() {
            case \${*:3} in
                'run '*)
                    set -- "\${@:9}"
                    set -- "\${@//http:\\/\\/127.0.0.1:2379/${clients}}"
                    set -- "\${@//http:\\/\\/127.0.0.1:2380/${peers}}"
                    if [ "$1" = etcd ]; then echo $BASHPID >etcd.pid && exec "$programs/$@"; else "$programs/$@"; fi ;;
                'tasks exec '*) "$programs/etcdctl" --endpoints ${clients} "\${@:9}" ;;
                'containers list '*) [ ! -e etcd.pid ] || echo "$temporary_etcd" ;;
                'tasks kill '*)
                    for resource in configmaps secrets; do
                        "$programs/etcdctl" --endpoints ${clients} get /registry/$resource/default/${known.name} --write-out json >$resource || true
                    done
                    kill -KILL "$(<etcd.pid)"
                    rm etcd.pid ;;
            esac
        }`;
}
