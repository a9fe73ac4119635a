import { strict as assert } from "node:assert";
import { checkPlan } from "../../cli/checkPlan/checkPlan";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import { reducedPlan } from "../support/engine/reducedPlan";
import { StandInCluster } from "../support/engine/standInCluster";
import { assertGolden } from "../support/golden";
import { keysShownIn, privateKeysIn } from "../support/pki/shownSecrets";

/** Creates the plans that test/unit/ci/checkPlan.test.ts and the test of the examples use, with the real engine. */
describe("CI check of plans from the real engine @long", function () {
    this.timeout(600_000);

    const five = ["m1", "m2", "m3", "m4", "m5"];
    let cluster: StandInCluster;
    let state: string;
    let keys: string[];
    before(async () => {
        cluster = await StandInCluster.start("plan");
        cluster.configure(cluster.config({}, five, ["w1", "w2"]));
        cluster.stack.upOrThrow();
        state = cluster.stack.export("--show-secrets");
        keys = privateKeysIn(state);
    });
    after(() => cluster?.remove());

    /** Checks that the plan matches the golden file and contains no key. Returns the reasons for a refusal. */
    function judge(name: string, plan = cluster.stack.planFile()): string[] {
        assertGolden(`plans/ci/${name}.json`, reducedPlan(plan));
        assert.deepEqual(keysShownIn(plan, keys), []);
        return checkPlan(partsOf(readPlan(plan).resources)).map(({ words }) => words);
    }

    it("detects private keys in a text", () => {
        // Keys of the administrator and the PKI. Most of them appear in several formats.
        assert.ok(keys.length > 2 * 6, `${keys.length} keys`);
        assert.equal(keysShownIn(state, keys).length, keys.length + 2);
    });

    it("passes a new master", () => {
        cluster.configure(cluster.config({}, [...five, "m6"], ["w1", "w2"]));
        assert.deepEqual(judge("grow"), []);
    });

    it("passes a new administrator kubeconfig", () => {
        cluster.configure(cluster.config({ pki: { administrator: 2 } }, five, ["w1", "w2"]));
        assert.deepEqual(judge("administrator"), []);
    });

    it("refuses to shrink from five masters to three", () => {
        cluster.configure(cluster.config({}, five, ["w1", "w2"]), 3);
        assert.deepEqual(judge("shrink"), ["master plan-m4 leaves the cluster", "master plan-m5 leaves the cluster"]);
    });

    it("refuses to remove a master that is marked lost", () => {
        const config = cluster.config({}, five, ["w1", "w2"]);
        const masters = config.masters.map((master) => ({ ...master, lost: master.name === "m1" }));
        cluster.configure({ ...config, masters });
        assert.deepEqual(judge("lost"), ["master plan-m1 is marked lost: another host removes it from the cluster"]);
    });

    it("passes the removal of a worker", () => {
        cluster.configure(cluster.config({}, five, ["w1"]));
        assert.deepEqual(judge("drop-worker"), []);
    });

    it("passes a new address for a master", () => {
        const config = cluster.config({}, five, ["w1", "w2"]);
        const masters = config.masters.map((one) => (one.name === "m2" ? { ...one, host: "127.0.0.19" } : one));
        cluster.configure({ ...config, masters });
        assert.deepEqual(judge("address"), []);
    });

    it("passes a new kubelet setting for every node", () => {
        const config = cluster.config({}, five, ["w1", "w2"]);
        const kubeletConfiguration = { ...config.kubeadm?.kubeletConfiguration, maxPods: 99 };
        cluster.configure({ ...config, kubeadm: { ...config.kubeadm, kubeletConfiguration } });
        assert.deepEqual(judge("settings"), []);
    });

    it("passes an upgrade", () => {
        cluster.configure({ ...cluster.config({}, five, ["w1", "w2"]), kubernetesVersion: "1.37.9" });
        assert.deepEqual(judge("upgrade"), []);
    });

    it("refuses a downgrade, and so does the preview if the state has the version", () => {
        cluster.configure({ ...cluster.config({}, five, ["w1", "w2"]), kubernetesVersion: "1.34.1" });
        const { status, output } = cluster.stack.pulumi(["preview", "--non-interactive", "--color", "never"]);
        assert.notEqual(status, 0);
        assert.match(
            output,
            /cluster\.kubernetesVersion: is 1\.34\.1, and the last 'pulumi up' has left this cluster with 1\.37\.2: Kubernetes does not support downgrades/,
        );
        assert.doesNotMatch(output, /\n\s+at /);
        cluster.stack.import(withoutVersion(state));
        assert.deepEqual(judge("downgrade"), [
            "nodes go from Kubernetes 1.37.2 to 1.34.1: Kubernetes does not support downgrades",
        ]);
        cluster.stack.import(state);
    });

    /** Hides the version from the program, which reads outputs. check-plan reads inputs. */
    function withoutVersion(state: string): string {
        const parsed = JSON.parse(state);
        for (const { outputs } of parsed.deployment.resources.filter(({ urn }) => urn.endsWith("-node"))) {
            delete outputs.update;
        }
        return JSON.stringify(parsed);
    }

    it("passes a renewal of the masters' certificates", () => {
        cluster.configure(cluster.config({}, five, ["w1", "w2"]));
        const clock =
            "urn:pulumi:plan::kubeadm-ha::kubeadm:index:KubeadmCluster$kubeadm:index:Pki$tls:index/selfSignedCert:SelfSignedCert::plan-pki-renewal";
        assert.deepEqual(judge("renewal", cluster.stack.planFile("--replace", clock)), []);
    });

    it("refuses to replace the cluster initialization", () => {
        cluster.configure(cluster.config({}, five, ["w1", "w2"]));
        const urn = (types: string, name: string) =>
            `urn:pulumi:plan::kubeadm-ha::kubeadm:index:KubeadmCluster$${types}::${name}`;
        const founding = urn("kubeadm:index:FirstMaster$kubeadm-ha:index:HostStep", "plan-first-master-found");
        const refused = judge("replace", cluster.stack.planFile("--replace", founding));
        const losses = refused.filter((words) => words.includes(" loses "));
        assert.equal(losses.length, 1);
        assert.match(losses[0], /^the cluster initialization loses plan-first-master-found:/);
    });

    it("passes a CA rotation phase by phase, and refuses skipped phases", () => {
        const config = cluster.config({}, five, ["w1", "w2"]);
        const early = "the PKI signs with CAs that no node trusts yet: first run pulumi up with pki.rotate: trust";
        cluster.configure({ ...config, pki: { rotate: "sign" } });
        assert.deepEqual(judge("rotate-early"), [early]);
        cluster.configure({ ...config, pki: { generation: 2 } });
        assert.match(judge("rotate-at-once").join("\n"), /^the PKI loses plan-pki-etcd-ca, /m);
        cluster.configure({ ...config, pki: { rotate: "trust" } });
        assert.deepEqual(judge("rotate-trust"), []);
        cluster.stack.upOrThrow();
        keys = privateKeysIn(cluster.stack.export("--show-secrets"));
        cluster.configure({ ...config, pki: { rotate: "sign" } });
        assert.deepEqual(judge("rotate-sign"), []);
        cluster.stack.upOrThrow();
        cluster.configure({ ...config, pki: { generation: 2 } });
        assert.deepEqual(judge("rotate-drop"), []);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
