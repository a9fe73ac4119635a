import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { OidcIssuer } from "../support/lab/oidcIssuer";
import { cluster, describePart } from "../support/lab/parts";
import { freePort } from "../support/port";

describePart("logins with OpenID Connect", { hosts: ["m1"], settings: () => ({ profile: undefined }) }, () => {
    const whoAmI = ["auth", "whoami", "--output=jsonpath={.status.userInfo.username} {.status.userInfo.groups}"];
    const mayAll = ["auth", "can-i", "*", "*"];
    const listSecrets = ["get", "secrets"];
    let issuer: OidcIssuer;
    let behindProxy: OidcIssuer;
    let closed: string;
    let kubeconfig: string;

    before(async () => {
        [issuer, behindProxy] = await Promise.all([
            OidcIssuer.beside(cluster),
            OidcIssuer.beside(cluster, "login.lab.test"),
        ]);
        closed = `https://${cluster.lab.subnet}.1:${await freePort(`${cluster.lab.subnet}.1`)}`;
    });
    after(() => Promise.all([issuer?.stop(), behindProxy?.stop()]));

    it("lets administrators log in to a running cluster, with a kubeconfig without secrets", () => {
        upWithIssuers({ adminGroups: ["platform", "on call"] });
        kubeconfig = cluster.stack.pulumi(["stack", "output", "oidcKubeconfig"]).output;
        assert.doesNotMatch(kubeconfig, /\[secret\]|client-key/);
        assert.equal(as("alice", ...whoAmI), 'oidc:alice@example.com ["oidc:platform","system:authenticated"]');
        assert.equal(as("alice", ...mayAll), "yes");
        assert.equal(as("bob", ...mayAll), "yes");
    });

    it("gives no rights for Kubernetes' own groups, and refuses tokens that are not meant for it", async () => {
        assert.match(as("pretender", ...whoAmI), /"oidc:system:masters"/);
        assert.match(as("pretender", ...listSecrets), /Forbidden/);
        assert.match(as("guest", ...listSecrets), /Unauthorized/);
        assert.match(as("unverified", ...listSecrets), /Unauthorized/);
        assert.match(withToken(await issuer.token("alice", "wiki"), ...listSecrets), /Unauthorized/);
    });

    it("reaches an issuer through a proxy, and keeps the groups of two issuers apart", async () => {
        const token = await behindProxy.token("alice");
        assert.equal(withToken(token, ...whoAmI), 'far:alice@example.com ["far:platform","system:authenticated"]');
        assert.match(withToken(token, ...listSecrets), /Forbidden/);
    });

    it("logs why a wrong issuer and one with a closed port do not work", () => {
        const log = cluster.kubectl(
            "--namespace=kube-system",
            "logs",
            "--selector=component=kube-apiserver",
            "--tail=1000",
        );
        assert.match(log, /oidc.*did not match the issuer/);
        assert.match(log, new RegExp(`oidc.*${closed}.*connection refused`));
    });

    it("takes the rights from a removed group, without a restart", async () => {
        const before = await apiServer();
        upWithIssuers({});
        assert.match(as("bob", ...listSecrets), /Forbidden/);
        assert.equal(as("alice", ...mayAll), "yes");
        assert.equal(await apiServer(), before);
    });

    it("restarts the API server while no issuer answers, and accepts tokens when they are back", async () => {
        const before = await apiServer();
        const token = await issuer.token("alice", "wiki");
        await Promise.all([issuer.stop(), behindProxy.stop()]);
        upWithIssuers({ audiences: ["kubernetes", "wiki"] }, "cis");
        assert.notEqual(await apiServer(), before);
        assert.equal(cluster.kubectl(...mayAll), "yes");
        assert.match(withToken(token, ...listSecrets), /Unauthorized/);
        await issuer.resume();
        for (let tries = 0; tries < 60 && withToken(token, ...mayAll) !== "yes"; tries++) {
            await sleep(1000);
        }
        assert.equal(withToken(token, ...mayAll), "yes");
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("keeps what profile: cis promises, and the API server's way to kubelets", async () => {
        assert.deepEqual([await anonymous("/readyz"), await anonymous("/version")], ["200", "401"]);
        assert.equal(cluster.stack.cis("--accept", "1.1.12").status, 0);
        assert.equal(as("alice", "get", "--raw", "/api/v1/nodes/m1/proxy/healthz"), "ok");
    });

    it("removes the logins, the groups' rights and the output with the setting", async () => {
        cluster.up({ oidc: undefined, kubeadm: cluster.config([], []).kubeadm });
        assert.match(as("alice", ...listSecrets), /Unauthorized/);
        assert.doesNotMatch(cluster.kubectl("get", "clusterrolebindings", "--output=json"), /oidc:/);
        assert.doesNotMatch(cluster.stack.pulumi(["stack", "output", "--json"]).output, /oidcKubeconfig/);
        assert.equal(await anonymous("/version"), "401");
    });

    function upWithIssuers(changes: Partial<OidcIssuer["settings"]>, profile?: "cis"): void {
        const { kubeadm } = cluster.config(["m1"], []);
        // As in docs/team.md#log-in-with-openid-connect.
        const extraEnvs = [
            { name: "HTTPS_PROXY", value: behindProxy.proxy },
            { name: "NO_PROXY", value: "0.0.0.0/0,::/0,.svc,.cluster.local" },
        ];
        cluster.up({
            profile,
            oidc: [
                { ...issuer.settings, ...changes },
                { ...behindProxy.settings, prefix: "far:", adminGroups: [] },
                { issuer: closed, audiences: ["kubernetes"], prefix: "closed:" },
                { ...issuer.settings, issuer: `${issuer.url}/`, prefix: "wrong:" },
            ],
            kubeadm: { ...kubeadm, clusterConfiguration: { apiServer: { extraEnvs } } },
        });
    }

    function as(account: Parameters<OidcIssuer["token"]>[0], ...args: string[]): string {
        return issuer.kubectl(kubeconfig, account, ...args);
    }

    /** With a token, kubectl does not run kubelogin. */
    function withToken(token: string, ...args: string[]): string {
        return as("pretender", `--token=${token}`, ...args);
    }

    async function anonymous(path: string): Promise<string> {
        const curl = "curl --silent --insecure --output /dev/null --write-out '%{http_code}'";
        return (await cluster.lab.ssh("m1", `${curl} https://127.0.0.1:6443${path}`)).stdout;
    }

    /** Id of its container. */
    async function apiServer(): Promise<string> {
        const { stdout } = await cluster.lab.ssh("m1", "crictl ps --name '^kube-apiserver$' --quiet");
        assert.match(stdout, /^[0-9a-f]{12}/);
        return stdout;
    }
});
