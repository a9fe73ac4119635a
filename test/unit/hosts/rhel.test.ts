import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { allScripts } from "../../../components/ssh/hostScripts";
import { HostFolder, type ShellRun } from "../../support/hostFolder";

const scripts = allScripts().filter((path) => /^lib\/(core|node|packages|system)\//.test(path));
const rocky = (version: string) => `ID="rocky"\nID_LIKE="rhel centos fedora"\nVERSION_ID="${version}"\n`;
const settings = {
    PACKAGES: "apt",
    KUBERNETES_VERSION: "1.37.2",
    CONTAINERD_PACKAGE: "containerd.io",
    CONTAINERD_VERSION: "",
    CONTAINERD_UPGRADE: "no",
};

/** Part of what dnf 4.14 prints for `install --assumeno containerd.io` on a host with runc. */
const replacesRunc = `Installing:
 containerd.io     x86_64     2.3.3-1.el9       kubeadm-ha-containerd      83 M
     replacing  runc.x86_64 1-1
`;

describe("a host of the RHEL family", function () {
    this.timeout(30_000);

    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(undefined, scripts);
        host.write("etc/os-release", rocky("9.6"));
        host.write("calls", "");
    });
    afterEach(() => host.remove());

    const standIns = `dnf() { echo "dnf $*" >>calls; [[ $* != *--assumeno* ]] || { echo "\${PLANNED:-}"; return 1; }; [[ $* != *"\${FAILING:-none}"* ]]; }
        rpm() { exit 9; }
        systemctl() { echo "systemctl $*" >>calls; }`;
    const attempt = (library: string, script: string, env = {}): ShellRun =>
        host.run([library], `${standIns}\n${script}`, { env: { ...settings, ...env } });
    function run(library: string, script: string, env = {}): string {
        const { status, stdout, stderr } = attempt(library, script, env);
        assert.equal(status, 0, stderr);
        return stdout.replaceAll(host.path, "").trim();
    }
    const reason = () => host.read("run/kubeadm-ha/reason-test");

    describe("packages", () => {
        const source = "packages/kubernetes";

        it("come from the package manager that os-release stands for", () => {
            const managerOf = (release: string) => {
                host.write("etc/os-release", release);
                return run("packages/manager", "echo $package_manager");
            };
            assert.equal(managerOf(rocky("10.2")), "dnf");
            assert.equal(managerOf('ID="rhel"\nID_LIKE="fedora"\nVERSION_ID="9.6"\n'), "dnf");
            assert.equal(managerOf('ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\n'), "apt");
            assert.equal(managerOf("ID=debian\n"), "apt");
        });

        it("are refused on another version than 9 and 10", () => {
            assert.equal(run("packages/manager", "check_package_manager"), "");
            host.write("etc/os-release", rocky("8.10"));
            assert.match(run("packages/manager", "check_package_manager"), /^red\tthis is version 8 of/);
        });

        it("come from the official repositories, with signatures, and are held", () => {
            run(source, "use_repositories");
            const fields = (name: string) =>
                host.read(`etc/yum.repos.d/kubeadm-ha-${name}.repo`).split("\n").slice(2, -1);
            assert.deepEqual(fields("kubernetes"), [
                "baseurl=https://pkgs.k8s.io/core:/stable:/v1.37/rpm/",
                "enabled=1",
                "gpgcheck=1",
                "gpgkey=https://pkgs.k8s.io/core:/stable:/v1.37/rpm/repodata/repomd.xml.key",
                "exclude=kubelet kubeadm kubectl cri-tools kubernetes-cni",
            ]);
            run(source, "hold_packages", { CONTAINERD_VERSION: "2.3.3" });
            assert.deepEqual(fields("containerd"), [
                "baseurl=https://download.docker.com/linux/rhel/9/$basearch/stable",
                "enabled=1",
                "gpgcheck=1",
                "gpgkey=https://download.docker.com/linux/rhel/gpg",
                "exclude=kubelet kubeadm kubectl cri-tools kubernetes-cni containerd.io",
            ]);
        });

        it("leave no repository that cannot be read", () => {
            const env = { FAILING: "--repo kubeadm-ha-containerd", CONTAINERD_RPM_URL: "https://mirror.example.com/x" };
            assert.equal(attempt(source, "use_repositories", env).status, 1);
            assert.match(reason(), /cannot read the repository https:\/\/mirror.example.com\/x/);
            assert.equal(run(source, "ls etc/yum.repos.d"), "");
        });

        it("replace runc only with 'containerd: { upgrade: true }'", () => {
            const install = `install_versions "\${versioned_packages[@]}"`;
            const env = { PLANNED: replacesRunc, CONTAINERD_VERSION: "2.3.3" };
            assert.equal(attempt(source, install, env).status, 1);
            assert.match(reason(), /would have to remove runc/);
            assert.doesNotMatch(host.read("calls"), /--assumeyes/);
            run(source, install, { ...env, CONTAINERD_UPGRADE: "yes" });
            assert.match(
                host.read("calls"),
                /--assumeyes .* kubelet-1.37.2 kubeadm-1.37.2 kubectl-1.37.2 containerd.io-2.3.3$/m,
            );
        });

        it("are installed from the staged files, without a repository, and with their signatures checked", () => {
            host.write("staged/packages/kubelet.rpm", "");
            run(source, "install_downloaded staged");
            assert.match(
                host.read("calls"),
                /--disablerepo=\* --setopt=localpkg_gpgcheck=True staged\/packages\/kubelet.rpm$/m,
            );
        });

        it("include the modules for the running and the newest kernel on version 10", () => {
            const script = `uname() { echo 6.12.0-55.el10.x86_64; }
                rpm() { case $* in *--queryformat*) printf '6.12.0-%s.el10.x86_64\\n' 124 9 55 ;; *) [[ $3 == kernel-core-* ]] ;; esac; }
                missing_module_packages`;
            assert.equal(run("packages/manager", script), "");
            host.write("etc/os-release", rocky("10.2"));
            assert.deepEqual(run("packages/manager", script).split("\n").sort(), [
                "kernel-modules-extra-6.12.0-124.el10.x86_64",
                "kernel-modules-extra-6.12.0-55.el10.x86_64",
            ]);
        });

        it("advise a newer kernel if the modules for this one cannot be had", () => {
            const script = "install_distribution_packages tar kernel-modules-extra-6.12.0-55.el10.x86_64";
            assert.equal(attempt("packages/manager", script, { FAILING: "install" }).status, 1);
            assert.match(reason(), /'dnf upgrade' and reboot/);
        });

        it("tell an edited configuration file from the packaged one", () => {
            const packaged = 'disabled_plugins = ["cri"]\n';
            const sum = createHash("sha256").update(packaged).digest("hex");
            const script = `rpm() { echo '< /etc/containerd><${sum} config.toml>'; }; is_as_packaged config.toml || echo edited`;
            host.write("config.toml", packaged);
            assert.equal(run("packages/manager", script), "");
            host.write("config.toml", "version = 3\n");
            assert.equal(run("packages/manager", script), "edited");
        });
    });

    describe("SELinux", () => {
        const withMode = (mode: string, script: string, env = {}) =>
            run(
                "system/selinux",
                `getenforce() { echo ${mode}; }; setenforce() { echo "setenforce $*" >>calls; }\n${script}`,
                env,
            );
        const config = (mode: string) => `# SELINUX=enforcing is the default\nSELINUX=${mode}\nSELINUXTYPE=targeted\n`;
        beforeEach(() => host.write("etc/selinux/config", config("enforcing")));

        it("is refused if it is enforcing now or after a boot, unless the user has chosen", () => {
            assert.match(withMode("Enforcing", "check_selinux"), /^red\tSELinux is enforcing/);
            assert.match(withMode("Permissive", "check_selinux"), /^red\t.* at the next boot/);
            assert.equal(withMode("Disabled", "check_selinux"), "");
            assert.equal(withMode("Enforcing", "check_selinux", { SELINUX_SETTING: "keep" }), "");
        });

        it("becomes permissive only with that setting", () => {
            const state = () => [host.read("calls"), host.read("etc/selinux/config")];
            withMode("Enforcing", "follow_selinux; SELINUX_SETTING=keep follow_selinux");
            assert.deepEqual(state(), ["", config("enforcing")]);
            withMode("Enforcing", "follow_selinux", { SELINUX_SETTING: "permissive" });
            assert.deepEqual(state(), ["setenforce 0\n", config("permissive")]);
        });

        it("does not confine our services, which the refusal and the step say", () => {
            assert.match(withMode("Enforcing", "check_selinux"), /'selinux: keep'.*unconfined/);
            assert.match(withMode("Enforcing", "follow_selinux 2>&1", { SELINUX_SETTING: "keep" }), /unconfined/);
        });

        it("changes the commands of services only where it is enabled", () => {
            const script = "fit_unit_to_selinux <<<$'ExecStart=/usr/sbin/nginx -c x\\nRestart=always'";
            assert.equal(withMode("Disabled", script), "ExecStart=/usr/sbin/nginx -c x\nRestart=always");
            assert.equal(withMode("Enforcing", script), "ExecStart=/usr/bin/env /usr/sbin/nginx -c x\nRestart=always");
        });
    });

    describe("NetworkManager", () => {
        const library = "system/network-manager";
        const file = "etc/NetworkManager/conf.d/kubeadm-ha.conf";

        it("is a warning of 'check' until the user has chosen", () => {
            assert.match(run(library, "check_network_manager", { ROLE: "worker" }), /^yellow\tNetworkManager runs/);
            assert.equal(run(library, "check_network_manager", { ROLE: "worker", NETWORK_MANAGER: "keep" }), "");
        });

        it("is kept from the pods' interfaces for as long as the setting says so, with one reload for each change", () => {
            host.write("etc/NetworkManager/NetworkManager.conf", "");
            run(library, "follow_network_manager; follow_network_manager", { NETWORK_MANAGER: "unmanaged" });
            assert.match(host.read(file), /interface-name:flannel\.1;.*interface-name:cali\*.*\nmanaged=0\n$/);
            run(library, "follow_network_manager; follow_network_manager");
            assert.ok(!host.has(file));
            assert.equal(host.read("calls").match(/reload/g)?.length, 2);
        });
    });
});
