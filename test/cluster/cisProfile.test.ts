import { strict as assert } from "node:assert";
import { OidcIssuer } from "../support/lab/oidcIssuer";
import { cluster, describePart } from "../support/lab/parts";

describePart("profile of the CIS benchmark", { hosts: ["m1", "m2", "m3", "w1"] }, () => {
    let issuer: OidcIssuer;
    before(async () => {
        issuer = await OidcIssuer.beside(cluster);
    });
    after(() => issuer?.stop());

    it("is switched on with logins, without failed requests; then only the control that docs name fails", async () => {
        const before = failed();
        console.log(`      (without the profile: ${before.join(" ")})`);
        assert.ok(before.includes("1.2.15"));
        await cluster.underWrites(() => cluster.up({ profile: "cis", oidc: [issuer.settings] }));
        await cluster.hasItsHosts();
        assert.equal(issuer.kubectl(cluster.stack.output("oidcKubeconfig"), "alice", "auth", "can-i", "*", "*"), "yes");
        assert.deepEqual(failed(), ["1.1.12"]);
        assert.equal(cluster.stack.cis("--accept", "1.1.12").status, 0);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("still shows the containers' logs, and refuses pods with rights on their host", () => {
        const proxy = cluster.kubectl(
            "--namespace=kube-system",
            "get",
            "pods",
            "--selector=k8s-app=kube-proxy",
            "--output=name",
        );
        for (const pod of proxy.split("\n")) {
            assert.notEqual(cluster.kubectl("--namespace=kube-system", "logs", pod, "--tail=1"), "");
        }
        assert.throws(
            () => cluster.kubectl("run", "root", "--image=none", "--privileged"),
            /violates PodSecurity "baseline:latest"/,
        );
    });

    it("passes kubeadm's end-to-end suite", () => cluster.passesSuite());

    it("is switched off without failed requests", async () => {
        await cluster.underWrites(() => cluster.up({ profile: undefined }));
        assert.ok(failed().includes("1.2.15"));
        assert.deepEqual(cluster.stack.plan(), []);
    });

    /** Numbers of the controls that fail. */
    function failed(): string[] {
        return cluster.stack
            .cis("--json")
            .results.filter(({ result }) => result === "fail")
            .map(({ number }) => number);
    }
});
