import { strict as assert } from "node:assert";
import { join } from "node:path";
import { checkPlan } from "../../cli/checkPlan/checkPlan";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { operationsOf } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";
import { UserCas } from "../support/pki/userCas";

describe("planned changes with user-provided CAs @long", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    let cas: UserCas;
    before(async () => {
        cluster = await StandInCluster.start("plan");
        cas = new UserCas(join(cluster.stack.folder, "cas"));
        cluster.configure(config());
    });
    after(() => cluster?.remove());

    it("previews a new cluster without running the signing command", () => {
        const plan = cluster.stack.plan();
        assert.ok(plan.some(({ name }) => name === "plan-pki-m1-apiserver"));
        assert.deepEqual(cas.forgetCalls(), []);
    });

    it("joins no host if a certificate is signed by the wrong CA, and resumes in the next run", () => {
        cas.fallIll('[ "$KUBEADM_HA_CERTIFICATE" != plan-pki-m2-apiserver ] || KUBEADM_HA_CA=etcd');
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(
            output,
            /plan-pki-m2-apiserver: the command that signs .* it is not signed by the CA O=Example, CN=kubernetes/,
        );
        const made = JSON.parse(cluster.stack.export()).deployment.resources.map(({ urn }: { urn: string }) => urn);
        assert.deepEqual(
            made.filter((urn: string) => /::plan-(m2-(?!record)|\w+-join|first-master-found)/.test(urn)),
            [],
        );
        cas.fallIll();
        const earlier = cas.forgetCalls();
        cluster.stack.upOrThrow();
        const calls = cas.forgetCalls();
        assert.ok(calls.includes("plan-pki-m2-apiserver"));
        assert.deepEqual(
            calls.filter((name) => earlier.includes(name)),
            ["plan-pki-m2-apiserver"],
        );
    });

    it("plans no changes for the same configuration, and signs no certificates", () => {
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.stack.upOrThrow();
        assert.deepEqual(cas.forgetCalls(), []);
    });

    it("stores no CA key in the state", () => {
        const state = cluster.stack.export("--show-secrets");
        assert.deepEqual(
            cas.keyLines().filter((line) => state.includes(line)),
            [],
        );
    });

    it("renews API server certificates for a new name, and updates the masters", () => {
        const apiServer = { certSANs: ["api.example.com"] };
        cluster.configure(config({ kubeadm: { clusterConfiguration: { apiServer } } }));
        assert.deepEqual(judge("external-ca-names"), []);
    });

    it("signs only the new nodes' certificates if a master and a worker are added", () => {
        cluster.configure(config({}, ["m1", "m2", "m3", "m4"], ["w1", "w2"]));
        assert.deepEqual(judge("external-ca-growth"), []);
    });

    it("deletes a worker's certificate when the worker is removed", () => {
        cluster.configure(config({}, ["m1", "m2", "m3"], []));
        assert.deepEqual(judge("external-ca-shrink"), []);
    });

    it("signs all certificates again when they are due, and replaces only the renewal trigger", () => {
        cluster.configure(config());
        const clock =
            "urn:pulumi:plan::kubeadm-ha::kubeadm:index:KubeadmCluster$kubeadm:index:Pki$tls:index/selfSignedCert:SelfSignedCert::plan-pki-renewal";
        assert.deepEqual(judge("external-ca-renewal", "--replace", clock), []);
    });

    it("refuses in CI to switch to Pulumi's CAs", () => {
        const { pki, ...others } = config();
        cluster.configure(others);
        const [loss, ...more] = judge();
        assert.match(loss, /^the PKI loses .*plan-pki-apiserver-kubelet-client/);
        assert.deepEqual(more, []);
    });

    function config(changes: Partial<ClusterConfig> = {}, masters?: string[], workers?: string[]): ClusterConfig {
        return cluster.config({ pki: { external: cas.config }, ...changes }, masters, workers);
    }

    /** Checks that the plan matches the golden file. Returns the reasons for which CI refuses it. */
    function judge(golden?: string, ...options: string[]): string[] {
        const plan = cluster.stack.planFile(...options);
        if (golden) {
            assertGolden(`plans/${golden}.txt`, told(operationsOf(plan)));
        }
        assert.deepEqual(cas.forgetCalls(), []);
        return checkPlan(partsOf(readPlan(plan).resources)).map(({ words }) => words);
    }
});
