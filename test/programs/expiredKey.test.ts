import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../support/hostFolder";

describe("a package source whose signing key has expired, with the real apt", () => {
    let host: HostFolder;
    let expired: string;
    let extended: string;
    let foreign: string;
    /** As on pkgs.k8s.io, where each minor version has its own copy of one RSA key. */
    const keyOf = (minor) => `pkgs.k8s.io/core:/stable:/v1.${minor}/deb/Release.key`;
    const path = (name) => join(host.path, name);
    const keyFile = "etc/apt/keyrings/kubeadm-ha-kubernetes.asc";

    before(() => {
        host = new HostFolder();
        for (const folder of ["gnupg", "usr/lib", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"]) {
            mkdirSync(path(folder), { recursive: true, mode: 0o700 });
        }
        symlinkSync("/usr/lib/apt", path("usr/lib/apt"));
        host.write("var/lib/dpkg/status", "");
        host.write(
            "apt.conf",
            `Dir "${host.path}/"; Dir::State::status "${path("var/lib/dpkg/status")}"; APT::Sandbox::User "root";`,
        );
        host.write("repository/Packages", "");
        host.write("repository/Release", execFileSync("apt-ftparchive", ["release", path("repository")]));
        const gpg = (day, ...args) =>
            execFileSync(
                "gpg",
                [
                    "--homedir",
                    path("gnupg"),
                    "--batch",
                    "--passphrase",
                    "",
                    `--faked-system-time=2024010${day}T000000`,
                    ...args,
                ],
                { encoding: "utf8", stdio: "pipe" },
            );
        gpg(1, "--quick-generate-key", "test@example.com", "rsa2048", "sign", "30d");
        gpg(2, "--clearsign", "--output", path("repository/InRelease"), path("repository/Release"));
        expired = gpg(2, "--armor", "--export");
        gpg(3, "--quick-set-expire", /^fpr:+(\w+)/m.exec(gpg(3, "--list-keys", "--with-colons"))[1], "never");
        extended = gpg(4, "--armor", "--export");
        gpg(4, "--quick-generate-key", "other@example.com", "rsa2048", "sign", "never");
        foreign = gpg(4, "--armor", "--export", "other@example.com");
    });
    after(() => {
        execFileSync("gpgconf", ["--homedir", path("gnupg"), "--kill", "all"]);
        host.remove();
    });

    /** @param published the keys of 1.35 and the following minor versions */
    function run(script, published, list = "kubeadm-ha-kubernetes.list") {
        const source = `file:${path("repository")} /`;
        for (const folder of ["pkgs.k8s.io", "etc/apt/sources.list.d"]) {
            rmSync(path(folder), { recursive: true, force: true });
        }
        for (const [index, key] of [published].flat().entries()) {
            host.write(keyOf(35 + index), key);
        }
        host.write(keyFile, expired);
        host.write(`etc/apt/sources.list.d/${list}`, `deb [signed-by=${path(keyFile)}] ${source}\n`);
        const env = {
            APT_CONFIG: path("apt.conf"),
            LC_ALL: "C",
            PACKAGES: "apt",
            KUBERNETES_REPOSITORY: source,
            CONTAINERD_REPOSITORY: source,
            KUBERNETES_KEY_URL: `copy:${path(keyOf(35))}`,
        };
        return host.run(["packages/apt"], script, { env });
    }

    it("gets the extended key in a round of patches", () => {
        assert.equal(run("download_upgrades", extended).status, 0, host.read("log"));
        assert.equal(host.read(keyFile), extended);
        assert.ok(host.has("etc/apt/sources.list.d/kubeadm-ha-kubernetes.list"));
    });

    it("does not stop the round if the published key has expired, too", () => {
        const { status, stderr } = run("download_upgrades", expired);
        assert.equal(status, 0, host.read("log"));
        assert.match(stderr, /warning: the signing key \S+kubernetes.asc of .* has expired; .*keyUrl/);
    });

    const repositories = '. "$STEP_LIB/packages/apt-repositories.sh"';

    it("gets the copy that a later minor version has of the same key", () => {
        const { status } = run(`${repositories}; use_repositories`, [expired, expired, foreign, extended, expired]);
        assert.equal(status, 0, host.read("log"));
        assert.equal(host.read(keyFile), extended);
    });

    it("takes no other key from there", () => {
        assert.equal(run(`${repositories}; use_repositories`, [expired, foreign + extended]).status, 1);
        assert.equal(host.read(keyFile), expired);
    });

    it("is found by 'check', which changes nothing, unless the step would mend it", () => {
        const check = (...args) => run(`${repositories}; unreadable_repositories ${path("check")}`, ...args).stdout;
        assert.match(check([expired, expired]), /^file:\S+ its signing key has expired/);
        assert.match(check(foreign), /^file:\S+ .*NO_PUBKEY|Missing key/);
        assert.match(check(extended, "kubernetes.list"), /its signing key has expired/);
        assert.equal(check([expired, extended]), "");
        assert.equal(host.read(keyFile), expired);
    });

    it("names the key of a source that the host had, and leaves it alone", () => {
        assert.equal(run(`${repositories}; use_repositories`, extended, "kubernetes.list").status, 1);
        assert.match(host.read("run/kubeadm-ha/reason-test"), /\.asc of .* has expired\nreplace it .*kubernetes.list/);
        assert.equal(host.read(keyFile), expired);
    });
});
