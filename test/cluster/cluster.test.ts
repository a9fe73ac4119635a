import { strict as assert } from "node:assert";
import { EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Writer, type WriterReport } from "../support/clients/writer";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";
import { secretsIn, secretsOf } from "../support/lab/clusterSecrets";
import { ProcessWatch } from "../support/lab/processWatch";
import { createSecret, filesWith, keysInUse } from "../support/lab/secretsAtRest";
import { testImage } from "../support/lab/testImage";
import { UserCluster } from "../support/lab/userCluster";
import { assertRecordingsMatch } from "../support/steps/recordings";
import { supportArchive } from "../support/supportArchive";
import { testHealthCheck } from "./healthCheck";

/** Pod on a different node that fetches the page by the name of the Service. */
const visitor = `
apiVersion: v1
kind: Pod
metadata: { name: visitor }
spec:
  nodeName: m2
  restartPolicy: OnFailure
  tolerations: [{ operator: Exists }]
  containers:
    - name: visitor
      image: ${testImage}
      imagePullPolicy: Never
      command: [busybox, wget, -q, -O, "-", "http://web.default.svc.cluster.local"]
`;

/** Prevents w2's kubelet from registering its Node. */
const lateRegistration = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: late }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [nodes] }]
  validations: [{ expression: "request.userInfo.username != 'system:node:w2'" }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: late }
spec: { policyName: late, validationActions: [Deny] }
`;

describe("cluster lifecycle", function () {
    this.timeout(900_000);
    this.bail(true);

    let cluster: UserCluster;
    const workers = ["w1", "w2"];
    const three = ["m1", "m2", "m3"];
    const five = [...three, "m4", "m5"];

    before(async () => {
        cluster = new UserCluster("test");
        await cluster.init([...three, "w1"]);
    });
    after(() => cluster?.remove());

    describe("with three masters", () => {
        let creation: { output: string; processes: string; stepFiles: string };

        it("creates a cluster with a load balancer, three masters and a worker", async () => {
            cluster.change({ workers: cluster.config([], ["w1"]).workers });
            const watch = await ProcessWatch.start(cluster.stack.folder);
            const { status, output } = cluster.stack.up("--debug");
            creation = { output, ...(await watch.stop()) };
            assert.equal(status, 0, output);
            await cluster.consistsOf(three, ["w1"]);
        });

        it("shows no secret in processes, in the output of --debug or in the state", () => {
            const secrets = secretsOf(cluster, creation.stepFiles);
            assert.notDeepEqual(secretsIn(creation.stepFiles, secrets), []);
            assert.match(creation.processes, /kubeadm init/);
            const processes = creation.processes.replaceAll(cluster.stack.folder, "");
            for (const text of [processes, creation.output, cluster.stack.stateFile()]) {
                assert.deepEqual(secretsIn(text, secrets), []);
            }
        });

        it("shows the software of each host in status, and writes an archive of real logs without secrets", async () => {
            const archive = supportArchive(cluster.stack);
            const { files, said } = archive;
            const { hosts } = JSON.parse(files["status.json"]);
            const { output } = cluster.stack.status();
            assert.match(output, /^hosts +system +kernel +containerd +reboot$/m);
            for (const name of ["lb", "m1", "w1"]) {
                const { silent, system, kernel, containerd } = hosts.find((host) => host.name === name);
                assert.equal(silent, undefined, said);
                const { stdout } = await cluster.lab.ssh(name, '. /etc/os-release; echo "$PRETTY_NAME"; uname -r');
                assert.deepEqual([system, kernel], stdout.trim().split("\n"));
                assert.ok(output.includes(system) && output.includes(kernel), output);
                assert.ok(name === "lb" || /^2\.\d+\.\d+$/.test(containerd), `${name}: containerd ${containerd}`);
            }
            assert.match(files["hosts/w1/step-prepare.log"], /--- prepare ends with status 0/);
            for (const journal of ["w1/journal-kubelet", "m1/journal-containerd", "lb/journal-kubeadm-ha"]) {
                assert.match(files[`hosts/${journal}.log`], /^\d{4}-\d\d-\d\dT\S+ \S+ \S+\[\d+\]: /m);
            }
            assert.match(files["hosts/m1/events.txt"], / Normal +\w+ +(node|pod)\//);
            assert.equal(archive.mode, 0o600);
            assert.deepEqual(secretsIn(Object.values(files).join("\n"), secretsOf(cluster, creation.stepFiles)), []);
        });

        it("takes no file of a new host for an edit by hand", async () => {
            for (const host of ["lb", "m1", "w1"]) {
                const { stdout } = await cluster.lab.ssh(host, "cat /var/lib/kubeadm-ha/settings-accepted");
                assert.equal(stdout, "", host);
            }
        });

        it("leaves no bootstrap tokens or uploaded certificates in the cluster", () => {
            const secrets = cluster.kubectl("get", "secrets", "--namespace=kube-system", "--output=name");
            assert.doesNotMatch(secrets, /bootstrap-token|kubeadm-certs/);
        });

        it("sets the configured labels on the worker", () => {
            assert.equal(
                cluster.kubectl("get", "node", "w1", "--output=jsonpath={.metadata.labels.example\\.com/disk}"),
                "ssd",
            );
        });

        it("has no Secret in plain text on any disk, and an audit log", async () => {
            createSecret(cluster, "kept");
            cluster.stack.takeSnapshot();
            let log = "";
            for (const master of three) {
                assert.equal(await filesWith(cluster, master, "unmistakable"), "");
                log += (await cluster.lab.ssh(master, "cat /var/log/kubernetes/audit/audit.log")).stdout;
            }
            assert.deepEqual(await keysInUse(cluster), ["key1"]);
            assert.match(log, /"verb":"create".*"resource":"secrets".*"name":"kept"/);
            cluster.kubectl("delete", "secret", "kept");
        });

        it("passes kubeadm's end-to-end suite", () => cluster.passesSuite());

        it("gets the answers from real programs that the step tests have recorded", () =>
            assertRecordingsMatch(cluster.lab));

        it("plans no changes for the same configuration, and opens no SSH connections", async () => {
            const hosts = cluster.hostsOn();
            const before = await cluster.logins(hosts);
            assert.deepEqual(cluster.stack.plan(), []);
            assert.match(cluster.stack.upOrThrow().output, /\d+ unchanged/);
            // Counting the logins adds one login on each host.
            assert.equal(await cluster.logins(hosts), before + hosts.length);
        });
    });

    describe("load balancer health check", () => testHealthCheck(three, () => cluster));

    describe("with a second worker", () => {
        it("sets labels and taints on a new worker even if its kubelet registers late", async () => {
            await cluster.lab.up(["w2"]);
            cluster.apply(lateRegistration);
            const [w1, w2] = cluster.config(three, workers).workers ?? [];
            const taints = [{ key: "example.com/gpu", effect: "NoSchedule" as const }];
            cluster.change({ workers: [w1, { ...w2, labels: { "example.com/gpu": "yes" }, taints }] });
            const joining = new EventEmitter();
            const up = cluster.stack.upWatched((said) => said.includes("w2: joins as worker") && joining.emit("begun"));
            await Promise.race([once(joining, "begun"), up]);
            await sleep(10_000); // kubeadm needs 2 s for its part
            cluster.kubectl("delete", "validatingadmissionpolicybinding,validatingadmissionpolicy", "late");
            const { status, output } = await up;
            assert.equal(status, 0, output);
            await cluster.consistsOf(three, workers);
            const ofNode = '{.metadata.labels.example\\.com/gpu} {.spec.taints[?(@.key=="example.com/gpu")].effect}';
            assert.equal(cluster.kubectl("get", "node", "w2", `--output=jsonpath=${ofNode}`), "yes NoSchedule");
        });

        it("serves the application to a pod on another node through the name of its Service", async () => {
            await cluster.application.deploy();
            cluster.apply(visitor);
            cluster.kubectl("wait", "--for=jsonpath={.status.phase}=Succeeded", "pod/visitor", "--timeout=120s");
            assert.equal(cluster.kubectl("logs", "visitor"), "web");
        });
    });

    describe("with five masters", () => {
        it("previews new masters while the load balancer is unreachable", async () => {
            await cluster.lab.cut("lb");
            try {
                const started = Date.now();
                cluster.change({ masters: cluster.config(five, []).masters });
                cluster.stack.configure({ cluster: cluster.settings, masterCount: 5 });
                assertGolden("plans/grow-lab.txt", told(cluster.stack.plan()));
                console.log(`      (took ${((Date.now() - started) / 1000).toFixed(1)} s)`);
            } finally {
                await cluster.lab.heal("lb");
                // It finds the masters again only after a moment.
                await cluster.lab.ssh(
                    "lb",
                    "until curl -skf https://127.0.0.1:6443/readyz; do sleep 0.5; done; sleep 2",
                );
            }
        });

        it("grows from three masters to five without failed requests or interrupted watches", async () => {
            await cluster.lab.up(["m4", "m5"]);
            const { watchBreaks } = await cluster.underClients(() => cluster.stack.upOrThrow());
            assert.deepEqual(watchBreaks, []);
            await cluster.isSettled();
        });

        it("passes kubeadm's end-to-end suite with five masters @long", () => cluster.passesSuite());
    });

    describe("without its first master", () => {
        const four = five.slice(1);
        const staying = ["m2", "m3", "m4"];

        it("loses no acknowledged write when that master loses power", async () => {
            const writer = await Writer.start(cluster.kubeconfigFile());
            const server = `--server=https://${cluster.lab.host("m2").address}:6443`;
            let report: WriterReport;
            try {
                await cluster.lab.crash("m1");
                await sleep(15_000); // etcd may have to elect a leader
                cluster.kubectl(server, "wait", "--for=condition=Ready=Unknown", "node/m1", "--timeout=240s");
            } finally {
                report = await writer.stop();
            }
            assert.deepEqual(report.violations, []);
            // Only the requests that were on their way through m1 may fail.
            assert.ok(report.writes > 10 * report.failures.length, report.failures.join("\n"));
        });

        it("removes the lost master without failed requests", async () => {
            const { masters } = cluster.config(five, []);
            cluster.change({ masters: masters.map((master) => ({ ...master, lost: master.name === "m1" })) });
            await cluster.underClients(() => cluster.up());
            await cluster.consistsOf(four, workers);
        });

        it("shrinks to three masters and a worker without failed requests", async () => {
            const { masters, workers } = cluster.config(staying, ["w1"]);
            cluster.change({ masters, workers, protect: false });
            await cluster.underClients(() => cluster.up(), "m2");
            await cluster.consistsOf(staying, ["w1"]);
        });

        it("changes an argument of all API servers without failed requests @long", async () => {
            const apiServer = { extraArgs: [{ name: "event-ttl", value: "2h" }] };
            cluster.change({ kubeadm: { ...cluster.settings.kubeadm, clusterConfiguration: { apiServer } } });
            await cluster.underClients(() => cluster.up());
            for (const master of staying) {
                const { stdout } = await cluster.lab.ssh(master, "pgrep --full --list-full '^kube-apiserver '");
                assert.match(stdout, /--event-ttl=2h/, master);
            }
        });

        it("restores the objects of a snapshot, and the other masters join again @long", async () => {
            cluster.kubectl("create", "secret", "generic", "earlier", "--from-literal=word=kept");
            const snapshot = cluster.stack.takeSnapshot();
            cluster.kubectl("delete", "secret", "earlier");
            cluster.kubectl("create", "secret", "generic", "later");
            const { status, output } = cluster.stack.restore(snapshot);
            assert.equal(status, 0, output);
            cluster.stack.upOrThrow("--refresh");
            await cluster.underWrites(() => cluster.consistsOf(staying, ["w1"]));
            assert.equal(cluster.kubectl("get", "secrets", "--output=name"), "secret/earlier");
            assert.equal(atob(cluster.kubectl("get", "secret", "earlier", "--output=jsonpath={.data.word}")), "kept");
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("has a pod network that works after all these changes", () => {
            cluster.passesVerify();
            cluster.application.isIntact();
        });

        it("destroys the cluster, and leaves clean hosts", async () => {
            cluster.stack.destroyOrThrow();
            for (const name of cluster.hostsOn()) {
                const { stdout } = await cluster.lab.ssh(
                    name,
                    "ls /etc/kubernetes /var/lib/etcd 2>/dev/null; systemctl is-active kubelet kubeadm-ha-load-balancer kubeadm-ha-health-check kubeadm-ha-shutdown || true",
                );
                assert.doesNotMatch(stdout, /\.conf|member|^active/m, `${name}: ${stdout}`);
            }
        });
    });
});
