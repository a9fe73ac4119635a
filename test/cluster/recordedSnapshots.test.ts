import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { equipFolder } from "../../lab/labFolder";
import { installed } from "../support/engine/projects";
import type { Run } from "../support/engine/stack";
import { formatsWith, known, recordedCluster, recordedSnapshot } from "../support/formats/fixtures";
import { bucketOnHosts, lendBucket } from "../support/formats/lentBucket";
import { LabCluster } from "../support/lab/labCluster";
import { S3StandIn } from "../support/s3StandIn";

const newest = formatsWith("snapshots")
    .filter((format) => format.includes("."))
    .sort((one, other) => one.localeCompare(other, "en", { numeric: true }))
    .at(-1);

for (const format of ["05c9130", newest]) {
    // Follows "etcd is lost" in docs/emergencies.md.
    describe(`a cluster of ${format} of which only the state and an uploaded snapshot are left @long`, function () {
        this.timeout(900_000);
        this.bail(true);

        const { subnet, settings, secrets, state } = recordedCluster(format);
        const snapshot = recordedSnapshot(format);
        const bucket = new S3StandIn();
        let cluster: LabCluster;
        let endpoint: string;
        let isRestoredAtOnce: boolean;
        let endLoan: (() => void) | undefined;

        before(async () => {
            bucket.objects.set(snapshot.objectKey, snapshot.object);
            endpoint = await bucket.start();
            cluster = new LabCluster("recorded", installed);
            // The state and the snapshot name addresses, which must be those of this lab.
            equipFolder(cluster.lab.folder, { name: cluster.lab.name, subnet });
            await cluster.lab.up(["m2"]);
            configure(settings);
            cluster.stack.import(JSON.stringify(state).replaceAll(bucketOnHosts.endpoint, endpoint));
        });
        after(async () => {
            endLoan?.();
            bucket.stop();
            await cluster?.remove();
        });

        it("is created again on new hosts", async () => {
            const { lab, stack } = cluster;
            const { status, output } = await stack.commandWatched("recover", "--all-lost", "--yes");
            assert.equal(status, 0, output);
            isRestoredAtOnce = output.includes(`Snapshot to restore: ${snapshot.name}`);
            // The oldest state does not have the bucket.
            assert.equal(isRestoredAtOnce, format === newest, output);
            await lab.up(["lb", "w1"]);
            endLoan = await lendBucket(endpoint, lab, "m2", endpoint);
            const at = (name: string) => ({ name, host: lab.host(name).address, hostKey: lab.host(name).hostKey });
            configure({
                ...settings,
                loadBalancers: [at("lb")],
                masters: [at("m2")],
                workers: [{ ...settings.workers[0], ...at("w1") }],
            });
            await succeeds(stack.upWatched());
        });

        it("gets its ConfigMap and its encrypted Secret back", async () => {
            if (!isRestoredAtOnce) {
                await succeeds(cluster.stack.commandWatched("recover", "--snapshot", snapshot.name, "--yes"));
                await succeeds(cluster.stack.upWatched(undefined, "--refresh"));
            }
            const word = (kind: string) => cluster.kubectl("get", kind, known.name, "--output=jsonpath={.data.word}");
            assert.deepEqual([word("configmap"), atob(word("secret"))], [known.inConfigMap, known.inSecret]);
        });

        it("has the new hosts as its nodes, and plans no further changes", async () => {
            await cluster.consistsOf(["m2"], ["w1"]);
            assert.deepEqual(cluster.stack.plan(), []);
        });

        function configure(wanted: typeof settings): void {
            const { network } = cluster.config([], []);
            cluster.stack.configure({
                cluster: { ...wanted, network, snapshots: { s3: { ...bucketOnHosts, endpoint } } },
                secrets: { ...secrets, sshPrivateKey: readFileSync(join(cluster.lab.folder, "id_ed25519"), "utf8") },
            });
        }
    });
}

/** Runs must not block this process, in which the bucket answers. */
async function succeeds(run: Promise<Run>): Promise<void> {
    const { status, output } = await run;
    assert.equal(status, 0, output);
}
