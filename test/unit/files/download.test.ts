import { strict as assert } from "node:assert";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import { networkManifest } from "../../../components/addons/networkManifest";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { rememberSecrets } from "../../../config/validation/secrets";
import { smallCluster } from "../../support/configs/examples";
import { register, registered } from "../../support/engine/register";
import { makeCertificate } from "../../support/outside/certificate";
import { userFiles } from "../../support/userFiles";

describe("a manifest at a URL", () => {
    const write = userFiles();
    const environment = process.env;
    let server: ChildProcessWithoutNullStreams;
    let folder: string;
    let ca: string;
    let site: string;
    let proxy: string;

    before(async () => {
        folder = dirname(write("", ".curlrc"));
        ca = join(folder, "ca.pem");
        makeCertificate(folder, ["localhost"]);
        server = spawn(process.execPath, [
            "--require",
            "tsx/cjs",
            require.resolve("../../support/manifestServer"),
            folder,
        ]);
        const ports = String(await once(server.stdout, "data")).match(/\d+/g) ?? [];
        [site, proxy] = [`https://localhost:${ports[0]}`, `http://127.0.0.1:${ports[1]}`];
    });
    after(() => server.stdin.end());
    afterEach(() => {
        process.env = environment;
        rememberSecrets([]);
    });

    const clusterWith = (manifest: string): ClusterConfig => smallCluster({ network: { cni: { manifest } } });

    /** Downloads without the proxies and CAs of this machine. */
    function valueAt(url: string, variables: NodeJS.ProcessEnv = { CURL_CA_BUNDLE: ca }): unknown {
        process.env = { PATH: environment.PATH, CURL_HOME: folder, ...variables };
        return networkManifest(planCluster(clusterWith(url)))?.objects[0].value;
    }

    it("means the same as in a file, with a private CA and after a redirect", () => {
        assert.equal(valueAt(`${site}/moved`), 256);
    });

    it("comes through the proxy that curl uses", () => {
        // The proxy's own port speaks no TLS, so only the way through the proxy leads to the manifest.
        const url = `${proxy.replace("http://127.0.0.1", "https://localhost")}/cni.yaml`;
        assert.equal(valueAt(url, { CURL_CA_BUNDLE: ca, https_proxy: proxy }), 256);
    });

    it("says that curl is missing", () => {
        assert.throws(
            () => valueAt(`${site}/cni.yaml`, { PATH: folder }),
            /cannot be downloaded: curl is not installed/,
        );
    });

    it("is a mistake with the setting, the URL and the cause", () => {
        assert.throws(() => valueAt(`${site}/gone`), /cni\.manifest: "https:.*\/gone" cannot be downloaded: .*404/);
        assert.throws(() => valueAt(`${site}/cni.yaml`, {}), /cannot be downloaded: curl: \(60\) .*certificate/);
        assert.throws(() => valueAt(`${site}/plain`), /redirects to a URL without https/);
        assert.throws(() => valueAt(`${site}/empty`), /\/empty" has no Kubernetes object/);
        assert.throws(() => valueAt(`${site}/large`), /\/large" is larger than the limit of 16 MiB/);
        assert.throws(() => valueAt("https://"), /"https:\/\/" is not a valid URL/);
    });

    it("is named without its login and query", () => {
        const url = `${site.replace("//", "//ops:hunter2@")}/gone?token=hunter2`;
        for (const variables of [{ CURL_CA_BUNDLE: ca }, { PATH: folder }]) {
            assert.throws(
                () => valueAt(url, variables),
                ({ message }: Error) => message.includes("/gone?***") && !message.includes("hunter2"),
            );
        }
    });

    it("is named without a password that has a slash, but with an @ in its path", () => {
        assert.throws(
            () => valueAt("https://ops:hun/ter2@localhost/x"),
            /"https:\/\/\[secret\]@localhost\/x" is not a valid/,
        );
        assert.throws(() => valueAt(`${site}/cni@v1`), /"https:\/\/localhost:\d+\/cni@v1" cannot be downloaded/);
    });

    it("is not named in a mistake if it is a secret", () => {
        const url = `${site}/latin1/zq7marked?version=1`;
        rememberSecrets([{ path: "cluster.network.cni.manifest", value: url }]);
        assert.throws(
            () => valueAt(url),
            ({ message }: Error) => message.includes("line 1: is not UTF-8") && !message.includes("zq7marked"),
        );
    });

    it("fails before any resource is registered", async () => {
        process.env = { PATH: environment.PATH, CURL_HOME: folder, CURL_CA_BUNDLE: ca };
        await assert.rejects(register(["c", clusterWith(`${site}/gone`)]), { name: "ConfigError" });
        await new Promise((resolve) => setImmediate(resolve));
        assert.deepEqual(registered(), []);
    });
});
