import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { five, ScalingCluster, workers } from "../support/lab/scalingCluster";
import { testImage } from "../support/lab/testImage";

/** Two pods of a Deployment on w1. Their PodDisruptionBudget allows no eviction. */
const guarded = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: guarded }
spec:
  replicas: 2
  selector: { matchLabels: { app: guarded } }
  template:
    metadata: { labels: { app: guarded } }
    spec:
      nodeSelector: { kubernetes.io/hostname: w1 }
      terminationGracePeriodSeconds: 1
      containers:
        - { name: sleeper, image: "${testImage}", imagePullPolicy: Never, command: [sleep, infinity] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: guarded }
spec: { maxUnavailable: 0, selector: { matchLabels: { app: guarded } } }
`;

/** After the cluster has shrunk and grown. */
const masters = ["m1", "m2", "m5"];

describe("removing nodes @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: ScalingCluster;

    before(async () => {
        cluster = new ScalingCluster("leaving");
        await cluster.create(five);
    });
    after(() => cluster?.remove());

    it("detects in the test clients that an acknowledged write is lost", () =>
        assert.rejects(
            cluster.underWrites(async (writer) => {
                writer.pretendWrite();
                await sleep(2000);
            }),
            /a watch delivered \d+ after \d+/,
        ));

    it("removes two of five masters, including the first one, without failed requests", () =>
        shrinkTo(["m2", "m3", "m5"]));

    it("does not initialize again after the first master left and version 0.1.0 is updated", async () => {
        await cluster.leaveAsVersion010();
        const updates = cluster.stack.plan().filter(({ operation }) => operation === "update");
        for (const name of ["leaving-first-master-found", "leaving-lb-first-back-end", "leaving-m2-join"]) {
            assert.ok(
                updates.some((update) => update.name === name),
                name,
            );
        }
        const { watchBreaks } = await cluster.underWrites(() => cluster.stack.upOrThrow(), "m5");
        assert.deepEqual(watchBreaks, []);
        await cluster.consistsOf(["m2", "m3", "m5"], workers);
        assert.deepEqual(cluster.stack.plan(), []);
        const { stdout } = await cluster.lab.ssh("m1", "ls /etc/kubernetes/manifests /var/lib/etcd 2>/dev/null; true");
        assert.doesNotMatch(stdout, /yaml|member/);
    });

    it("shrinks from three masters to one without failed requests", () => shrinkTo(["m5"]));

    it("grows to three masters on reused hosts without failed requests or broken watches", async () => {
        cluster.declare(["m1", "m2", "m5"]);
        const { watchBreaks } = await cluster.underWrites(() => cluster.stack.upOrThrow(), "m5");
        assert.deepEqual(watchBreaks, []);
        await cluster.consistsOf(["m1", "m2", "m5"], workers);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("passes kubeadm's end-to-end suite after nodes have left", async () => {
        const { status, output } = await cluster.kubeadmSuite("m1");
        assert.equal(status, 0, output);
        assert.match(output, /Ran 35 of \d+ Specs/);
    });

    it("drains a worker against its disruption budget only if configured, then uncordons it", async () => {
        cluster.apply(guarded);
        cluster.kubectl("rollout", "status", "deployment/guarded", "--timeout=60s");
        const drained = { w1: { drained: true } };
        cluster.declare(masters, drained, ["w1"], { drain: { timeoutSeconds: 10 } });
        assert.match(
            cluster.stack.up().output,
            /could not be drained within 10 s: these pods stay: default\/guarded-\S+, default\/guarded-/,
        );
        cluster.declare(masters, drained, ["w1"], { drain: { timeoutSeconds: 10, onTimeout: "delete" } });
        cluster.stack.upOrThrow();
        assert.equal(cordoned("w1"), "true");
        assert.equal(cluster.kubectl("get", "pods", "--field-selector=spec.nodeName=w1", "--output=name"), "");
        cluster.declare(masters, {}, ["w1"]);
        cluster.stack.upOrThrow();
        assert.equal(cordoned("w1"), "");
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("uncordons a worker that cannot leave", () => {
        cluster.kubectl("rollout", "status", "deployment/guarded", "--timeout=60s");
        const drain = { timeoutSeconds: 10 };
        cluster.declare(masters, {}, ["w1"], { drain });
        cluster.stack.upOrThrow();
        cluster.declare(masters, {}, [], { drain });
        assert.match(cluster.stack.up().output, /could not be drained within 10 s: these pods stay:/);
        assert.equal(cordoned("w1"), "");
        cluster.declare(masters, {}, ["w1"]);
        cluster.stack.upOrThrow();
    });

    it("removes a worker whose kubelet does not start", async () => {
        cluster.declare(masters, {}, ["w1", "w2"]);
        cluster.stack.upOrThrow();
        await cluster.lab.ssh(
            "w2",
            "echo KUBELET_EXTRA_ARGS=--unknown >/etc/default/kubelet; systemctl restart kubelet; true",
        );
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/w2", "--timeout=120s");
        cluster.declare(masters, {}, ["w1"]);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, ["w1"]);
    });

    it("asks for 'lost: true' on a deleted unreachable worker, then removes it", async () => {
        await cluster.lab.crash("w1");
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/w1", "--timeout=120s");
        cluster.declare(masters, {}, []);
        assert.match(cluster.stack.up().output, /w1 should leave the cluster, but does not answer/);
        cluster.declare(masters, { w1: { lost: true } }, ["w1"]);
        cluster.stack.upOrThrow();
        cluster.declare(masters, {}, []);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, []);
    });

    it("keeps files of other programs: etcd data, networks and static pods", () => cluster.hasFilesOfOthers());

    /**
     * Checks that only watches at removed masters break, and only when their API servers end, not when the load
     * balancer changes.
     */
    async function shrinkTo(masters: string[]): Promise<void> {
        const leaving = (await cluster.backEnds()).length === 5 ? five : ["m2", "m3", "m5"];
        const gone = leaving.filter((name) => !masters.includes(name));
        cluster.declare(masters);
        const { watchBreaks } = await cluster.underWrites(() => cluster.stack.upOrThrow(), masters.at(-1));
        const apiServersEnded = await Promise.all(gone.map((name) => timeOf("leave", "stops its API server", name)));
        const early = watchBreaks.filter((time) => Date.parse(time) < Math.min(...apiServersEnded));
        assert.deepEqual(early, [], `watches that ended before any API server did (${apiServersEnded})`);
        for (const name of gone) {
            const { stdout } = await cluster.lab.ssh(name, "grep 'move-leader' /var/log/kubeadm-ha/leave.log || true");
            assert.equal(stdout, "", "etcd did not hand its leadership over when it was asked by HTTP, as is quicker");
        }
        await cluster.consistsOf(masters, workers);
    }

    /** Time at which a step on a host last logged this text. */
    async function timeOf(step: string, words: string, host: string): Promise<number> {
        const { stdout } = await cluster.lab.ssh(
            host,
            `grep '${words}' /var/log/kubeadm-ha/${step}.log | tail -n 1; date +%z`,
        );
        const [line, zone] = stdout.trim().split("\n");
        return Date.parse(`${line.split(" ")[0]}${zone}`);
    }

    function cordoned(node: string): string {
        return cluster.kubectl("get", "node", node, "--output=jsonpath={.spec.unschedulable}");
    }
});
