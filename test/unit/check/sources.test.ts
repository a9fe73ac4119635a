import { strict as assert } from "node:assert";
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { allScripts } from "../../../components/ssh/hostScripts";
import { HostFolder } from "../../support/hostFolder";
import { makeCertificate } from "../../support/outside/certificate";
import { sourceLibraries, sourceSettings } from "../../support/packages/checkedSources";
import { testCa } from "../../support/pki/testCa";
import { freePort, portAnswers } from "../../support/port";

describe("check of a source whose certificate is from a private CA", () => {
    let host: HostFolder;
    let server: ChildProcess;
    let registry: string;
    let ca: string;

    before(async () => {
        host = new HostFolder(undefined, [...allScripts(), "check/registries.sh", "check/sources.sh"]);
        host.write("etc/ssl/certs/ca-certificates.crt", "\n");
        makeCertificate(host.path, ["127.0.0.1"]);
        ca = host.read("ca.pem");
        const port = await freePort("127.0.0.1");
        registry = `127.0.0.1:${port}`;
        const options = ["-accept", registry, "-cert", "server.pem", "-key", "server.key", "-www"];
        server = spawn("openssl", ["s_server", ...options], { cwd: host.path, stdio: "ignore" });
        await portAnswers(port, "127.0.0.1");
    });
    after(() => {
        server.kill();
        host.remove();
    });

    it("names the certificate and the setting, not the network", () => {
        assert.match(
            findings({}),
            /^red\tthe certificate of https:\S+\/v2\/ is not accepted: .*issuer.*\t.*'containerd\.registryCas'.*\n$/,
        );
    });

    it("uses the configured CA", () => {
        assert.equal(findings({ REGISTRY_CAS: `${registry}=${btoa(ca)}` }), "");
        assert.match(findings({ REGISTRY_CAS: `${registry}=${btoa(testCa.certificate)}` }), /^red\t.*has its CA.*\n$/);
    });

    it("names a certificate for another name", () => {
        const name = registry.replace("127.0.0.1", "localhost");
        const said = findings({ IMAGE_REPOSITORY: name, REGISTRY_CAS: `${name}=${btoa(ca)}` });
        assert.match(said, /^red\tthe certificate of \S+ is not accepted: .*'localhost'/);
    });

    it("only warns about a registry that the installation does not need", () => {
        const REGISTRY_CAS = `${registry}=${btoa(testCa.certificate)}`;
        const said = findings({ PACKAGES: "bundle", BUNDLE_URL: `file://${host.path}`, REGISTRY_CAS });
        assert.match(said, /^yellow\tthe certificate of/m);
    });

    it("warns if the policy agent's registry or bundle does not have its image", () => {
        const agent = { POLICY_IMAGE: `${registry}/agent:v1`, POLICY_ARCHIVE: "images/policies.tar" };
        assert.match(findings({ ...agent, IMAGE_REPOSITORY: "localhost:1" }), /^yellow\tthe certificate of/m);
        const ofBundle = { ...agent, PACKAGES: "bundle", BUNDLE_URL: `file://${host.path}/bundle` };
        const sum = "0".repeat(64);
        const own = `bundle/${process.arch === "x64" ? "amd64" : "arm64"}/SHA256SUMS`;
        host.write("bundle/SHA256SUMS", `${sum}  ./amd64/SHA256SUMS\n${sum}  ./arm64/SHA256SUMS\n`);
        host.write(own, `${sum}  ./images/node.tar\n`);
        assert.match(findings(ofBundle), /^yellow\tthe bundle lacks the image \S+agent:v1, .*\n$/);
        host.write(own, `${sum}  ./images/policies.tar\n`);
        assert.equal(findings(ofBundle), "");
    });

    it("names the certificate of a package source, for which a registry's CA does not count", () => {
        const env = { PACKAGES: "bundle", BUNDLE_URL: `https://${registry}`, REGISTRY_CAS: `${registry}=${btoa(ca)}` };
        assert.match(findings(env), /^red\tthe certificate of \S+SHA256SUMS is not accepted: .*this host's CAs.*\n$/);
    });

    it("still blames the network if nothing answers", async () => {
        const IMAGE_REPOSITORY = `127.0.0.1:${await freePort("127.0.0.1")}`;
        assert.match(findings({ IMAGE_REPOSITORY }), /^red\t\S+ does not answer: .*\tcheck the name resolution/);
    });

    it("uses the user's CA in certs.d, but not one that the next run removes", () => {
        const folder = join("etc/containerd/certs.d", registry);
        host.write(`${folder}/kubeadm-ha.crt`, ca);
        assert.match(findings({}), /^red\tthe certificate/);
        host.write(`${folder}/ca.crt`, ca);
        assert.equal(findings({}), "");
    });

    function findings(settings: Record<string, string>): string {
        const env = { ...sourceSettings, IMAGE_REPOSITORY: `${registry}/kubernetes`, ...settings };
        const script = "unset {all,ALL}_proxy {HTTPS,ALL}_PROXY; check_repositories() { :; }; check_sources";
        const { status, stdout, stderr } = host.run(sourceLibraries, script, { env });
        assert.equal(status, 0, stderr);
        return stdout;
    }
});
