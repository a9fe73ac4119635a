import { strict as assert } from "node:assert";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { authenticating } from "../../../components/hostFiles/authentication";
import { controlPlaneFiles } from "../../../components/hostFiles/controlPlaneFiles";
import { filesIn } from "../../../components/hostFiles/delivery";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { resolved } from "../../../components/pulumi/resolved";
import { planCluster } from "../../../config/clusterPlan";
import { readCertificates } from "../../../config/files/readCertificates";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { constructCluster } from "../../../package/constructCluster";
import { externalCa, smallCluster } from "../../support/configs/examples";
import { differences, effectsOf } from "../../support/engine/effects";
import { register, registeredClusters } from "../../support/engine/register";
import { assertGolden } from "../../support/golden";
import { testCa } from "../../support/pki/testCa";

describe("oidc", () => {
    const plain = { issuer: "https://login.example.com", audiences: ["kubernetes"] };
    const full = {
        issuer: "https://sso.example.org:8443/realms/corp",
        audiences: ["cli", "123"],
        caFile: externalCa.caFile,
        usernameClaim: "email",
        groupsClaim: "roles",
        prefix: "corp:",
        requiredClaims: { tenant: "yes", hd: "example.org" },
        adminGroups: ["platform", "on call"],
        scopes: ["email", "groups"],
    };
    const planWith = (changes: Partial<ClusterConfig>) => planCluster(smallCluster(changes));
    const fileOf = (changes: Partial<ClusterConfig>) => {
        const files = controlPlaneFiles(authenticating(planWith(changes)));
        return files.filter(({ content }) => content.includes("AuthenticationConfiguration"));
    };
    const withApiServer = (apiServer: object) => ({ kubeadm: { clusterConfiguration: { apiServer } } });

    describe("the API servers' file", () => {
        it("has each issuer, and leaves anonymous requests as they are", () => {
            const [{ path, content }] = fileOf({ oidc: [plain, full] });
            assertGolden("oidc/authentication.txt", `## ${path}\n${content}`);
        });

        it("is one file together with profile: cis", () => {
            const files = fileOf({ oidc: [plain], profile: "cis" }).map(({ content }) => parse(content));
            const [ofProfile] = fileOf({ profile: "cis" });
            assert.deepEqual(files, [
                { ...parse(ofProfile.content), jwt: parse(fileOf({ oidc: [plain] })[0].content).jwt },
            ]);
            const { apiServer } = authenticating(planWith({ oidc: [plain], profile: "cis" })).kubeadm
                .clusterConfiguration;
            assert.equal(apiServer?.extraArgs?.filter(({ name }) => name === "authentication-config").length, 1);
        });

        it("has the API version that the Kubernetes version knows", () => {
            const versions = ["1.33.4", "1.34.3", "1.38.0"].map(
                (kubernetesVersion) =>
                    parse(fileOf({ kubernetesVersion, oidc: [plain] })[0].content).apiVersion.split("/")[1],
            );
            assert.deepEqual(versions, ["v1beta1", "v1", "v1"]);
        });

        it("changes nothing without an issuer, also for those who have their own arguments", () => {
            const own = ["oidc-issuer-url", "authentication-config"].map((name) =>
                withApiServer({ extraArgs: [{ name, value: "a" }] }),
            );
            for (const changes of [{}, ...own]) {
                const plan = planWith({ ...changes, oidc: [] });
                assert.equal(authenticating(plan), plan);
            }
            assert.equal(
                fileOf({ oidc: [], profile: "cis" })[0].content,
                "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\nanonymous:\n  enabled: true\n" +
                    "  conditions:\n    - path: /livez\n    - path: /readyz\n    - path: /healthz\n",
            );
        });
    });

    describe("administrators", () => {
        it("get their issuer's prefix, and their rights after all masters have changed", async () => {
            const oidc = [{ ...plain, adminGroups: ["system:masters"] }, full];
            const step = (await register(["c", smallCluster({ oidc })])).find(({ name }) => name === "c-admin-groups");
            const groups = filesIn(revealed(step.inputs.stdin) as string).find(({ path }) =>
                path.endsWith("admin-groups"),
            );
            assert.equal(groups.content, '"oidc:system:masters"\n"corp:platform"\n"corp:on call"\n');
            assert.equal(step.dependencies.filter((urn) => /-m\d-node$/.test(urn)).length, 3);
        });

        it("change without a step that restarts anything", async () => {
            const before = await effectsOf(smallCluster({ oidc: [full] }));
            const after = await effectsOf(smallCluster({ oidc: [{ ...full, adminGroups: [] }] }));
            assert.deepEqual(differences(before.updates, after.updates), ["c-access", "c-admin-groups"]);
        });
    });

    describe("the output oidcKubeconfig", () => {
        it("is no secret, and has a context for each issuer", async () => {
            await register(["c", smallCluster({ oidc: [plain, full] })]);
            const output = registeredClusters()[0].oidcKubeconfig as pulumi.Output<string>;
            assert.equal(await pulumi.isSecret(output), false);
            assertGolden("oidc/kubeconfig.txt", await resolved(output));
        });

        it("is an output of the Pulumi package, too", async () => {
            await register();
            const inputs = { ...smallCluster({ oidc: [plain, full] }), sshPrivateKey: testCa.privateKey };
            const { state } = await constructCluster("c", "kubeadm-ha:index:Cluster", inputs, {});
            assertGolden("oidc/kubeconfig.txt", await resolved(state.oidcKubeconfig as pulumi.Output<string>));
            await register(); // waits for the remaining registrations
        });

        it("does not exist without an issuer", async () => {
            await register(["c", smallCluster({ oidc: [] })]);
            assert.equal(registeredClusters()[0].oidcKubeconfig, undefined);
        });
    });

    describe("warnings", () => {
        const warningsOf = (changes: Partial<ClusterConfig>) =>
            planWith(changes).warnings.filter((one) => /oidc|openid/.test(one));
        const https = "http://proxy.example.com:3128";

        it("name a proxy of the API servers that has no exceptions", () => {
            const extraEnvs = [
                { name: "HTTPS_PROXY", value: https },
                { name: "no_proxy", value: ".svc" },
            ];
            assert.deepEqual(warningsOf({ oidc: [plain], ...withApiServer({ extraEnvs }) }), []);
            const half = warningsOf({ oidc: [plain], ...withApiServer({ extraEnvs: extraEnvs.slice(0, 1) }) });
            assert.match(half.join(), /HTTPS_PROXY without NO_PROXY/);
        });
    });

    describe("caFile", () => {
        const { certificate, privateKey } = testCa;
        let folder: string;
        before(() => {
            folder = mkdtempSync(join(tmpdir(), "oidc-"));
        });
        after(() => rmSync(folder, { recursive: true }));

        function read(text: string): string {
            writeFileSync(join(folder, "ca.crt"), text);
            return readCertificates(join(folder, "ca.crt"));
        }

        it("may be a bundle with comments and Windows' line ends", () => {
            const bundle = `\uFEFF# first\n${certificate}\n# second\n${certificate}`.replaceAll("\n", "\r\n");
            assert.equal(read(bundle), certificate + certificate);
        });

        it("is refused with a key, or with a certificate that Go cannot parse", () => {
            assert.throws(() => read(certificate + privateKey), /contains a private key/);
            assert.throws(() => read(certificate + certificate.slice(0, 200)), /certificate 2 of .* is damaged/);
            const { raw, serialNumber } = new X509Certificate(certificate);
            raw[raw.indexOf(serialNumber, 0, "hex")] |= 0x80;
            assert.throws(() => read(new X509Certificate(raw).toString()), /negative serial number/);
        });
    });
});
