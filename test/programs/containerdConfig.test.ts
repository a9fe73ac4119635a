import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse, stringify } from "smol-toml";
import { containerdConfiguration, pauseImagePlaceholder } from "../../components/hostFiles/containerdConfiguration";
import { valueAt } from "../../config/validation/settingPath";
import { pieceFolder } from "../../toolchain/locate";
import { HostFolder } from "../support/hostFolder";

const pause = "registry.k8s.io/pause:3.10.2";

/** File from Docker's package. Source: docker/packaging, pkg/containerd/common/containerd.toml */
const ofDocker = '#   Licensed under …\n\ndisabled_plugins = ["cri"]\n\n#root = "/var/lib/containerd"\n\n#[grpc]\n';

/** File from Debian's package. Source: its containerd 1.6.20~ds1-1+deb12u3 */
const ofDebian = `version = 2

[plugins]
  [plugins."io.containerd.grpc.v1.cri"]
    [plugins."io.containerd.grpc.v1.cri".cni]
      bin_dir = "/usr/lib/cni"
      conf_dir = "/etc/cni/net.d"
  [plugins."io.containerd.internal.v1.opt"]
    path = "/var/lib/containerd/opt"
`;

/** File that NVIDIA's toolkit leaves on a host with containerd 1.7. */
const version2 = `version = 2
disabled_plugins = ["cri", "io.containerd.snapshotter.v1.zfs"]
root = "/data/containerd"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "registry.k8s.io/pause:3.8"
  [plugins."io.containerd.grpc.v1.cri".containerd]
    default_runtime_name = "nvidia"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.nvidia]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.nvidia.options]
        BinaryName = "/usr/bin/nvidia-container-runtime"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
      SystemdCgroup = false
  [plugins."io.containerd.grpc.v1.cri".registry.mirrors."docker.io"]
    endpoint = ["https://mirror.example.com"]
`;

describe("containerd configuration on a host", () => {
    let host: HostFolder;
    let folder: string;
    beforeEach(() => {
        host = new HostFolder();
        folder = join(host.path, "etc/containerd");
        mkdirSync(folder);
        // These folders are values in containerd's settings, and nothing reads them here.
        const corrections = "scripts/lib/node/containerd-corrections.sh";
        host.write(corrections, host.read(corrections).replaceAll(host.path, ""));
    });
    afterEach(() => host.remove());

    it("replaces a missing file, or a package's default file", () => {
        for (const present of [undefined, ofDocker, ofDebian]) {
            if (present !== undefined) {
                write("config.toml", present);
                write("packaged", present);
            }
            assert.equal(configure(), "");
            assert.match(dump(), /SystemdCgroup = true/);
            assert.match(dump(), new RegExp(`sandbox = '${pause}'`));
            assert.match(dump(), /^disabled_plugins = \[\]/m);
            assert.ok(!existsSync(join(folder, "config-before-kubeadm-ha.toml")));
            assert.ok(existsSync(join(folder, "kubeadm-ha.toml")));
            rmSync(join(folder, "config.toml"));
        }
    });

    it("keeps existing mirrors, runtimes and imports, and reports what it replaces", () => {
        write("config.toml", `imports = ["debug.toml"]\n${version2}`);
        write("debug.toml", '[debug]\nlevel = "debug"\n');
        const said = configure();
        assert.match(said, /keeps the previous containerd configuration in .*config-before-kubeadm-ha\.toml/);
        assert.match(said, /replaced settings: \w+sync_fs = false, sandbox = '.*pause:3\.8', SystemdCgroup = false$/m);
        const now = dump();
        for (const kept of [
            /^root = '\/data\/containerd'/m,
            /^disabled_plugins = \['io\.containerd\.snapshotter\.v1\.zfs'\]/m,
            /default_runtime_name = 'nvidia'/,
            /BinaryName = '\/usr\/bin\/nvidia-container-runtime'/,
            /endpoint = \['https:\/\/mirror\.example\.com'\]/,
            /level = 'debug'/,
            /SystemdCgroup = true/,
        ]) {
            assert.match(now, kept);
        }
    });

    describe("with which pods would not run", () => {
        const runtime = "io.containerd.cri.v1.runtime";
        const withRuntime = (settings: object) => ({ plugins: { [runtime]: settings } });
        const toml = (settings: object): string => stringify({ version: 3, ...withRuntime(settings) });
        const setting = (path: string): unknown => valueAt(parse(dump()), ["plugins", runtime, ...path.split(".")]);
        const cni = () => ["bin_dir", "bin_dirs", "conf_dir"].map((key) => setting(`cni.${key}`));
        const usesSystemd = (name: string) => setting(`containerd.runtimes.${name}.options.SystemdCgroup`);

        it("gets the folders of the network add-on on a new host, and does not change once that has joined", () => {
            for (const found of [ofDebian, toml({ cni: { bin_dir: "/usr/lib/cni", conf_dir: "/srv/cni" } })]) {
                write("config.toml", found);
                assert.match(configure(), /adds settings that pods need in \S+\/kubeadm-ha-corrections\.toml$/);
                assert.deepEqual(cni(), ["", ["/opt/cni/bin", "/usr/lib/cni"], "/etc/cni/net.d"]);
                const before = dump();
                assert.equal(configure({}, "true"), "");
                assert.equal(dump(), before);
            }
        });

        it("gets runc's cgroup driver for each runtime of that type, also in conf.d", () => {
            const runtimes = {
                crun: { runtime_type: "io.containerd.runc.v2", options: { SystemdCgroup: false } },
                kata: { runtime_type: "io.containerd.kata.v2" },
            };
            write("config.toml", version2);
            write("conf.d/99-more.toml", toml({ containerd: { runtimes } }));
            configure();
            assert.deepEqual(["nvidia", "crun", "kata"].map(usesSystemd), [true, true, undefined]);
            assert.match(dump(), /BinaryName = '\/usr\/bin\/nvidia-container-runtime'/);
        });

        it("follows the stack's folder and cgroup driver", () => {
            write("config.toml", `${version2}[plugins."io.containerd.grpc.v1.cri".cni]\nbin_dir = "/usr/lib/cni"\n`);
            const runtimes = { runc: { options: { SystemdCgroup: false } } };
            configure(withRuntime({ cni: { bin_dir: "/srv/cni" }, containerd: { runtimes } }));
            assert.deepEqual(cni(), ["/srv/cni", ["/opt/cni/bin"], "/etc/cni/net.d"]);
            assert.equal(usesSystemd("nvidia"), undefined);
        });

        it("stays as it is on a node", () => {
            host.write("var/lib/kubeadm-ha/containerd-config-found", "");
            write("config.toml", ofDebian);
            configure({}, "true");
            assert.deepEqual(cni(), ["", ["/usr/lib/cni"], "/etc/cni/net.d"]);
        });

        it("is refused in an import that would override the correction", () => {
            write("config.toml", 'version = 3\nimports = ["cni.toml"]\n');
            write("cni.toml", toml({ cni: { conf_dir: "/srv/cni" } }));
            assert.match(configure(), /^dies: .* overrides what pods need: cni\.conf_dir = '\/etc\/cni\/net\.d'$/);
            assert.equal(read("config.toml"), 'version = 3\nimports = ["cni.toml"]\n');
        });

        // Source: containerd 2.0.0, internal/cri/config/config.go (CniConfig)
        it("gets bin_dir if containerd has no bin_dirs", () => {
            write("dump", `[plugins.'${runtime}'.cni]\n  bin_dir = '/usr/lib/cni'\n`);
            const { stdout } = host.run(
                ["node/containerd-corrections"],
                `runtime_corrections ${folder}/dump /dev/null`,
            );
            assert.equal(stdout, "cni.bin_dir = '/opt/cni/bin'\n");
        });
    });

    it("accepts the output of 'containerd config default'", () => {
        write("config.toml", containerd("config", "default").replace("SystemdCgroup = false", "SystemdCgroup = true"));
        configure();
        assert.match(dump(), new RegExp(`sandbox = '${pause}'`));
    });

    it("keeps config.toml in the next run, including changes by other programs", () => {
        configure();
        writeFileSync(join(folder, "config.toml"), `${read("config.toml")}\n[debug]\nlevel = "warn"\n`);
        const before = read("config.toml");
        configure({ plugins: { "io.containerd.cri.v1.runtime": { restrict_oom_score_adj: true } } });
        assert.equal(read("config.toml"), before);
        assert.match(dump(), /level = 'warn'/);
        assert.match(dump(), /restrict_oom_score_adj = true/);
    });

    it("includes the administrator's files in conf.d", () => {
        write("conf.d/gpu.toml", 'version = 3\n[plugins."io.containerd.cri.v1.runtime"]\nenable_cdi = false\n');
        configure();
        assert.match(dump(), /enable_cdi = false/);
    });

    it("refuses an import that overrides the program's settings, and changes nothing", () => {
        write("config.toml", 'version = 3\nimports = ["gpu.toml"]\n');
        const overriding =
            'version = 3\n[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]\nSystemdCgroup = false\n';
        write("gpu.toml", overriding);
        assert.match(
            configure(),
            /dies: a file that containerd's configuration imports overrides this program's settings: SystemdCgroup = false \(in \S+\/gpu\.toml\)/,
        );
        assert.equal(read("config.toml"), 'version = 3\nimports = ["gpu.toml"]\n');
        assert.ok(!existsSync(join(folder, "kubeadm-ha.toml")));
    });

    it("names a registry's password that it replaces, but not its value", () => {
        const withPassword = (password: string) => ({
            plugins: {
                "io.containerd.cri.v1.images": { registry: { configs: { "example.com": { auth: { password } } } } },
            },
        });
        write("config.toml", containerdConfiguration(withPassword("former-one")));
        const said = configure(withPassword("new-one"));
        assert.match(said, /replaced settings: .*password = \[secret\]/);
        assert.doesNotMatch(said, /-one/);
    });

    it("names the settings that containerd ignores", () => {
        const registry = { configs: { "example.com": { tls: { ca_file: "/ca.crt" } } } };
        assert.match(
            configure({ oom: 1, plugins: { "io.containerd.cri.v1.images": { registry } } }),
            /containerd ignores these settings under 'containerd': oom, registry configs example\.com tls$/,
        );
    });

    it("refuses a different folder on a node, because its containers would be started twice", () => {
        configure();
        const refused =
            /dies: containerd's folder cannot be changed on a node: it has root = '\/var\/lib\/containerd', and/;
        assert.match(configure({ root: "/data/containerd" }, "true"), refused);
        assert.equal(configure({ root: "/data/containerd" }), "");
    });

    it("lets only root read the settings, which can contain passwords", () => {
        write("config.toml", version2);
        configure();
        for (const name of ["kubeadm-ha.toml", "config-before-kubeadm-ha.toml"]) {
            assert.equal(statSync(join(folder, name)).mode & 0o777, 0o600);
        }
    });

    it("refuses an invalid file, and an import that disables the CRI plugin", () => {
        write("config.toml", "version = 3\nroot = \n");
        assert.match(configure(), /dies: containerd cannot read its configuration: .*row 2/);
        write("config.toml", 'version = 3\nimports = ["off.toml"]\n');
        write("off.toml", 'version = 3\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n');
        assert.match(configure(), /dies: the configuration of containerd on this host disables the plugin/);
    });

    it("blames the stack's settings, not the host's file, for a value that containerd cannot read", () => {
        const said = configure({ grpc: { max_recv_message_size: "large" } });
        assert.match(said, /dies: containerd cannot read the settings under 'containerd': .*MaxRecvMsgSize/);
    });

    it("syncs pulled images to the disk, unless the stack says no, or the host verifies images", () => {
        const images = (settings: object) => ({ plugins: { "io.containerd.cri.v1.images": settings } });
        const syncs = (settings = {}): boolean => {
            assert.doesNotMatch(configure(settings), /dies|warning/);
            return /image_pull_with_sync_fs = true/.test(dump());
        };
        write("config.toml", containerd("config", "default"));
        assert.equal(syncs(), true);
        assert.equal(syncs(images({ max_concurrent_downloads: 3 })), true);
        assert.equal(syncs(images({ image_pull_with_sync_fs: false })), false);
        write("verifiers/signature", "");
        const verifier = { "io.containerd.image-verifier.v1.bindir": { bin_dir: `${folder}/verifiers` } };
        assert.equal(syncs({ plugins: verifier }), false);
    });

    describe("config_path", () => {
        const images = "io.containerd.cri.v1.images";
        const withRegistry = (registry: object) => ({ plugins: { [images]: { registry } } });
        const toml = (registry: object): string => stringify({ version: 3, ...withRegistry(registry) });
        const mirrors = { "docker.io": { endpoint: ["https://mirror.example.com"] } };
        const configPath = (): unknown => valueAt(parse(dump()), ["plugins", images, "registry", "config_path"]);
        const bothFolders = (): string => `${folder}/certs.d:${host.path}/etc/docker/certs.d`;

        it("is the usual folder, also in place of the list that the transfer service cannot read", () => {
            const withTransferService = { plugins: { [images]: { image_pull_with_sync_fs: false } } };
            configure(withTransferService);
            assert.equal(configPath(), `${folder}/certs.d`);
            write("conf.d/default.toml", toml({ config_path: bothFolders() }));
            configure(withTransferService);
            assert.equal(configPath(), `${folder}/certs.d`);
        });

        it("keeps Docker's folder where containerd reads it", () => {
            configure();
            assert.equal(configPath(), bothFolders());
        });

        it("is not set beside mirrors of the stack, of an import or of the former configuration", () => {
            write("config.toml", version2);
            configure();
            assert.equal(configPath(), "");
            rmSync(join(folder, "config.toml"));
            configure(withRegistry({ mirrors }));
            assert.equal(configPath(), "");
            write("conf.d/mirrors.toml", toml({ mirrors }));
            configure();
            assert.equal(configPath(), "");
        });

        it("is refused beside mirrors, as in the default of containerd 2.2.0 and 2.2.1", () => {
            // This import gives the dump that default. Source: containerd 2.2.1, internal/cri/config/config_unix.go
            write("conf.d/default.toml", toml({ config_path: bothFolders() }));
            assert.match(configure(withRegistry({ mirrors })), /^dies: .* has both 'mirrors' and a 'config_path'/);
            assert.ok(!existsSync(join(folder, "config.toml")));
        });

        it("stays as the host or the stack has it, and the CAs go there", () => {
            write("config.toml", toml({ config_path: `${folder}/of-host` }));
            configure({}, "false", "example.com");
            assert.equal(configPath(), `${folder}/of-host`);
            assert.equal(read("of-host/example.com/kubeadm-ha.crt"), "CA");
            configure(withRegistry({ config_path: `${folder}/of-stack` }), "false", "example.com");
            assert.equal(read("of-stack/example.com/kubeadm-ha.crt"), "CA");
            assert.ok(!existsSync(join(folder, "of-host/example.com")));
        });

        it("is not the reason to refuse an import that empties it", () => {
            write("config.toml", 'version = 3\nimports = ["default.toml"]\n');
            write("default.toml", toml({ config_path: "" }));
            assert.doesNotMatch(configure(), /dies/);
        });

        it("must be usable if there are CAs", () => {
            const registry = { config_path: `${folder}/a:${folder}/b` };
            const list = { plugins: { [images]: { registry, image_pull_with_sync_fs: false } } };
            assert.match(configure(list, "false", "example.com"), /^dies: .*registryCas', because its config_path is/);
            write("config.toml", version2);
            assert.match(configure({}, "false", "example.com"), /^dies: .*registryCas', because .* has 'mirrors'$/);
            assert.equal(read("config.toml"), version2);
        });
    });

    /**
     * Creates, checks and installs the configuration. Returns the messages.
     * @param isNode command: whether this host is a node
     * @param withCa a registry in `registryCas`
     */
    function configure(settings = {}, isNode = "false", withCa?: string): string {
        const wanted = containerdConfiguration(settings).replace(pauseImagePlaceholder, pause);
        const script = `
            say() { echo "$*"; }
            die() { echo "dies: $1" && exit 1; }
            has_joined() { ${isNode}; }
            is_member_by_hand() { false; }
            dpkg-query() { [ ! -e "${folder}/packaged" ] || echo " ${folder}/config.toml $(md5sum <"${folder}/packaged" | cut -d" " -f1)"; }
            wanted_containerd_config() { cat "${folder}/wanted"; }
            make_containerd_config
            follow_registry_cas
            check_containerd_config
            place_containerd_config`;
        write("wanted", wanted);
        const env = {
            PATH: `${binaries()}:${process.env.PATH}`,
            REGISTRY_CAS: withCa ? `${withCa}=${btoa("CA")}` : "",
        };
        const { stdout, stderr } = host.run(["node/containerd"], script, { env });
        assert.equal(stderr, "");
        return stdout.trim();
    }

    function dump(): string {
        return containerd("--config", join(folder, "config.toml"), "config", "dump");
    }

    function write(name: string, content: string): void {
        mkdirSync(dirname(join(folder, name)), { recursive: true });
        writeFileSync(join(folder, name), content);
    }

    function read(name: string): string {
        return readFileSync(join(folder, name), "utf8");
    }
});

function binaries(): string {
    return join(pieceFolder("bundle"), "bin");
}

function containerd(...args: string[]): string {
    return execFileSync(join(binaries(), "containerd"), args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
}
