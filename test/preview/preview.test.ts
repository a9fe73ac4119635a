import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import type { ClusterConfig } from "../../config/schema/cluster";
import { pretendLabelsAreMade } from "../support/engine/madeLabels";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";
import { keysShownIn, privateKeysIn } from "../support/pki/shownSecrets";

describe("previews while ten hosts and the API server are down", function () {
    this.timeout(300_000);

    const masters = ["m1", "m2", "m3", "m4"];
    const workers = ["w1", "w2", "w3", "w4", "w5"];
    let cluster: StandInCluster;
    let keys: string[];
    before(async () => {
        cluster = await StandInCluster.start("plan");
        cluster.configure(cluster.config({}, masters, workers));
        cluster.stack.upOrThrow();
        // This fails because no API server accepts the labels. Afterwards the state contains the Kubernetes plugin.
        cluster.configure(labelled("ssd"));
        assert.match(cluster.stack.up().output, /configured Kubernetes cluster is unreachable/);
        pretendLabelsAreMade(cluster.stack);
        keys = privateKeysIn(cluster.stack.export("--show-secrets"));
        cluster.hosts.switchOff();
    });
    after(() => cluster?.remove());

    function labelled(disk: string, changes: Partial<ClusterConfig> = {}, used = masters): ClusterConfig {
        const config = cluster.config(changes, used, workers);
        const labels = { "example.com/disk": disk };
        return { ...config, workers: config.workers?.map((worker) => ({ ...worker, labels })) };
    }

    it("previews a label change as a change to node labels only", () => {
        cluster.configure(labelled("nvme"));
        assertGolden("plans/label-change.txt", told(cluster.stack.plan()));
    });

    it("shows the changed line of the nginx configuration", () => {
        const config = labelled("ssd");
        const loadBalancer = { host: "127.0.0.10", ...config.loadBalancer, connectTimeoutSeconds: 5 };
        cluster.configure({ ...config, loadBalancer });
        assertGolden("diffs/nginx-setting.txt", lasting(cluster.stack.planAsDiff()));
    });

    it("shows the order in which an upgrade changes the nodes", () => {
        cluster.configure(labelled("ssd", { kubernetesVersion: "1.37.9" }));
        assert.match(
            cluster.stack.planAsDiff(),
            /Kubernetes 1\.37\.2 to 1\.37\.9: programs and images on every host, .*; the masters one after another \(m1, m2, /,
        );
    });

    it("shows the hosts, but no keys, for a new master", () => {
        cluster.configure(labelled("ssd", {}, [...masters, "m5"]));
        const text = cluster.stack.planAsDiff();
        assert.deepEqual(keysShownIn(text, keys), []);
        for (const step of ["host", "join", "node"]) {
            assert.match(text, new RegExp(`\\(create\\)\\s+\\[urn=\\S+::plan-m5-${step}\\]`));
        }
        assert.match(text, /^ +\+ +server 127\.0\.0\.15:6443 .*# m5$/m);
    });

    it("shows the host and the step, but no keys, for a new SSH key", () => {
        const key = readFileSync(cluster.hosts.privateKeyFile("next"), "utf8");
        cluster.stack.configure({
            cluster: labelled("ssd", { ssh: { port: cluster.hosts.port } }),
            sshPrivateKey: key,
        });
        const text = cluster.stack.planAsDiff();
        assert.deepEqual(keysShownIn(text, [...keys, ...key.trim().split("\n")]), []);
        const updates = [...text.matchAll(/\(update\)\s+\[id=\S+\]\s+\[urn=\S+::plan-(\S+)\]/g)].map(
            ([, name]) => name,
        );
        // The state has the connection only in the records, and for the guard.
        const records = ["lb", ...masters, ...workers].map((host) => `${host}-record`);
        assert.deepEqual(updates.sort(), ["deletion-guard", ...records].sort());
    });
});

/** Removes IDs, digests and records of runs, which differ in every state, and messages that appear only in slow runs. */
function lasting(text: string): string {
    return text
        .replace(/^@ previewing update\.+\n/gm, "")
        .replace(/^warning: The support of Kubernetes .*\n/m, "")
        .replace(/^ {4}~ pulumi:index:Stash: .*\n( {6}.*\n)+/gm, "")
        .replace(/\[id=\S+\]/g, "[id=…]")
        .replace(/(digest *|hostKey): .*/g, "$1: …")
        .replace(/::[0-9a-f-]{36}\]/g, "::…]");
}
