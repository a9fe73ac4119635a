import { strict as assert } from "node:assert";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../support/hostFolder";

describe("an installation that the real apt cannot resolve", () => {
    let host: HostFolder;
    const path = (name: string) => join(host.path, name);
    const entry = (name: string, more = "") =>
        `Package: ${name}\nVersion: 1\nArchitecture: all\nFilename: ${name}.deb\nSize: 1\n${more}\n`;

    beforeEach(() => {
        host = new HostFolder();
        for (const folder of ["usr/lib", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"]) {
            mkdirSync(path(folder), { recursive: true });
        }
        symlinkSync("/usr/lib/apt", path("usr/lib/apt"));
        host.write("var/lib/dpkg/status", "");
        host.write(
            "apt.conf",
            `Dir "${host.path}/"; Dir::State::status "${path("var/lib/dpkg/status")}"; APT::Sandbox::User "root";`,
        );
        host.write("etc/apt/sources.list", `deb [trusted=yes] file:${path("repository")} /\n`);
        host.write("repository/Packages", entry("module", "Depends: server (<< 1)\n") + entry("server"));
    });
    afterEach(() => host.remove());

    function failureOf(name: string): string {
        const env = { APT_CONFIG: path("apt.conf"), LC_ALL: "C" };
        assert.equal(host.run(["packages/manager"], `apt_install ${name}`, { env }).status, 1, host.read("log"));
        return host.read("run/kubeadm-ha/reason-test").split("\n")[0];
    }

    it("fails with the dependency that is not met", () => {
        assert.match(failureOf("module"), /^apt-get could not install module: module : Depends: server \(< 1\) but/);
    });

    it("fails with apt's error for an unknown package, after it has read the lists again", () => {
        assert.equal(failureOf("other"), "apt-get could not install other: Unable to locate package other");
        assert.match(host.read("log"), /reads the package lists again/);
    });
});
