import { strict as assert } from "node:assert";
import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, symlinkSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { allScripts } from "../../components/ssh/hostScripts";
import { HostFolder } from "../support/hostFolder";
import { makeCertificate } from "../support/outside/certificate";
import { sourceLibraries, sourceSettings } from "../support/packages/checkedSources";
import { clearSign } from "../support/packages/clearSign";
import { freePort } from "../support/port";

describe("'check' on a host that reaches its sources only through a proxy or a mirror", () => {
    const dropIn = "etc/systemd/system/containerd.service.d/http-proxy.conf";
    let host: HostFolder;
    let servers: Server[];
    /** Nothing listens there. The proxy answers for it. */
    let closed: string;
    let proxy: string;
    let files: string[];

    const published: Record<string, string | Buffer> = {};
    before(() => {
        const repository = new HostFolder(undefined, []);
        repository.write("Packages", "");
        published["/Release"] = execFileSync("apt-ftparchive", ["release", repository.path], { encoding: "utf8" });
        repository.write("Release", published["/Release"]);
        published["/Release.key"] = clearSign([join(repository.path, "Release")], "InRelease");
        published["/InRelease"] = repository.read("InRelease");
        repository.remove();
    });

    beforeEach(async () => {
        host = new HostFolder(undefined, [...allScripts(), "check/registries.sh", "check/sources.sh"]);
        makeCertificate(host.path, ["127.0.0.1"]);
        closed = `127.0.0.1:${await freePort("127.0.0.1")}`;
        files = ["/Release.key", "/InRelease"];
        const registry = createTlsServer({ cert: host.read("server.pem"), key: host.read("server.key") }, (_, answer) =>
            answer.end(),
        );
        const forwarder = createServer(({ url = "" }, answer) => {
            const file = files.find((one) => url.endsWith(one));
            answer.writeHead(file ? 200 : 404).end(published[file]);
        });
        servers = [registry, forwarder];
        await Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
        const [tlsPort, port] = servers.map((server) => (server.address() as AddressInfo).port);
        forwarder.on("connect", (_, client) => {
            client.on("error", () => {}).write("HTTP/1.1 200 OK\r\n\r\n");
            client.pipe(connect(tlsPort, "127.0.0.1").on("error", () => {})).pipe(client);
        });
        proxy = `http://127.0.0.1:${port}`;
        mkdirSync(join(host.path, "usr/lib"), { recursive: true });
        symlinkSync("/usr/lib/apt", join(host.path, "usr/lib/apt"));
        host.write("apt.conf", `Dir "${host.path}/";`);
        host.write("etc/ssl/certs/ca-certificates.crt", "\n");
    });
    afterEach(() => {
        for (const server of servers) {
            server.close();
        }
        host.remove();
    });

    async function findings(settings: Record<string, string> = {}, standIns = ""): Promise<string> {
        const env = {
            ...host.environment,
            ...sourceSettings,
            PATH: process.env.PATH,
            APT_CONFIG: join(host.path, "apt.conf"),
            KUBERNETES_REPOSITORY: `http://${closed} /`,
            KUBERNETES_KEY_URL: `http://${closed}/Release.key`,
            CONTAINERD_REPOSITORY: `http://${closed} /`,
            IMAGE_REPOSITORY: closed,
            REGISTRY_CAS: `${closed}=${btoa(host.read("ca.pem"))}`,
            ...settings,
        };
        const sources = sourceLibraries.map((library) => `. "$STEP_LIB/${library}.sh"\n`).join("");
        const script = `set -euo pipefail\n${sources}systemctl() { :; }\n${standIns}\ncheck_sources`;
        return (await promisify(execFile)("bash", ["--norc", "-c", script], { env })).stdout;
    }
    const giveAptProxy = () => host.write("etc/apt/apt.conf.d/proxy", `Acquire::http::Proxy "${proxy}";`);
    const onlyRegistry = /^red\thttps:\S+\/v2\/ does not answer: [^\n]*set 'proxy'[^\n]*\n$/;

    it("uses apt's proxy for packages, and that of containerd's service for images", async () => {
        assert.match(await findings(), /^red\tapt-get cannot read \S+Release.key: .*refused.*\nred\thttps:/);
        giveAptProxy();
        assert.match(await findings(), onlyRegistry);
        host.write(dropIn, `[Service]\nEnvironment="NO_PROXY=a, b" \\\n  "HTTPS_PROXY=${proxy}"\n`);
        assert.equal(await findings(), "");
        host.write(dropIn, `[Service]\nEnvironmentFile=-${host.path}/etc/environment\n`);
        host.write("etc/environment", `https_proxy="${proxy}"`);
        assert.equal(await findings(), "");
    });

    it("uses the stack's proxy for both, and the login's only for packages", async () => {
        assert.equal(await findings({ PROXY_HTTP: proxy, PROXY_HTTPS: proxy, NO_PROXY: "" }), "");
        assert.match(await findings({ LOGIN_PROXY_HTTP: proxy, LOGIN_PROXY_HTTPS: proxy }), onlyRegistry);
    });

    it("accepts a password with @ for containerd's proxy, and prints no password", async () => {
        giveAptProxy();
        const withPassword = proxy.replace("//", "//bob:p@ss@");
        host.write(dropIn, `[Service]\nEnvironment=HTTPS_PROXY=${withPassword}\n`);
        assert.equal(await findings(), "");
        const said = await findings({
            PACKAGES: "bundle",
            BUNDLE_URL: `http://${closed}`,
            LOGIN_PROXY_HTTP: withPassword,
        });
        assert.match(said, /^red\t\S+SHA256SUMS cannot be read: .*proxy/);
        assert.doesNotMatch(said, /p@ss/);
    });

    it("asks containerd's mirrors", async () => {
        giveAptProxy();
        assert.equal(await findings({ REGISTRY_MIRRORS: `${closed}=${proxy}` }), "");
        // As containerd 2.3 prints it.
        const dump = `[plugins.'io.containerd.cri.v1.images'.registry.mirrors.'*']\n  endpoint = ['https://${closed}', '${proxy}']`;
        assert.equal(await findings({}, `containerd() { echo "${dump}"; }; containerd_version() { echo 2.3; }`), "");
        host.write("etc/containerd/certs.d/_default/hosts.toml", `[host."${proxy}"]\n`);
        assert.equal(await findings({ REGISTRY_CAS: "" }), "");
    });

    it("needs no key for a source that the host has, and names a file that is missing", async () => {
        giveAptProxy();
        files = ["/Release"];
        assert.match(await findings({ ROLE: "etcd", REGISTRY_CAS: "" }), /^red\t.*Release.key: 404 /);
        host.write("etc/apt/sources.list.d/own.list", `deb [trusted=yes] http://${closed} /\n`);
        assert.equal(await findings({ ROLE: "etcd", REGISTRY_CAS: "" }), "");
        assert.match(
            await findings({ PACKAGES: "bundle", BUNDLE_URL: proxy }),
            /^red\t\S+SHA256SUMS cannot be read: .*404/,
        );
    });

    it("needs no repository of containerd, and only warns, on a host that has its programs and images", async () => {
        host.write("bin/crictl", "");
        const installed = `chmod +x ${host.path}/bin/crictl; PATH+=:${host.path}/bin; kubectl() { :; }
            containerd() { echo containerd github.com/containerd/containerd/v2 v2.3.7; }; kubelet() { echo Kubernetes v1.37.2; }
            kubeadm() { echo v1.37.2; }`;
        const said = await findings({ CONTAINERD_REPOSITORY: `http://${closed}/containerd /` }, installed);
        assert.match(said, /^yellow\tapt-get cannot read [^\n]*\nyellow\thttps:[^\n]*\n$/);
    });
});
