import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kubernetesTags } from "../goFlags";
import { sourceOf } from "../moduleSource";
import type { Workshop } from "../piece";
import { type BundleVersion, type EtcdVersion, etcdsOf, nodeSoftware } from "./versions";

/** Programs that one wrapper module gives. */
export interface GoPart {
    /** Folder relative to this one: a wrapper module in modules/ (see its README), or a module of our own. */
    module: string;
    /** Published modules that the wrapper module is made of, with versions. A module of our own has none. */
    wraps?: string[];
    packages: string[];
    /** Its cost in a first `npm start`, for the estimate. */
    cpuSeconds: number;
    /** Packages that need sums in go.sum, if they are not `packages`. */
    imports?: string[];
    /** Where a program is to be called otherwise than Go would call it. */
    renamed?: Record<string, string>;
    tags?: string[];
    /** Go variables set when linking: what a program says its version is. */
    variables?: Record<string, string>;
    /** Parts in C, linked in statically: a bundle's programs must not need libraries of the host's. */
    cgo?: boolean;
    /** Writes the source of the main package into a copy of the wrapper module. */
    writeMain?(folder: string, workshop: Workshop): Promise<void>;
}

export function kubernetesModule(version: string): string {
    return `modules/kubernetes-${version}`;
}

/** All that is built for a bundle, Kubernetes first. */
export function goParts(version: BundleVersion): GoPart[] {
    return [
        kubernetes(version),
        coredns(version),
        containerd,
        flannel,
        ...etcdsOf(version).map(etcd),
        criTools,
        runc,
        cniPlugins,
        cniFlannel,
        pause(version),
    ];
}

function kubernetes({ kubernetes: version, released }: BundleVersion): GoPart {
    const programs = [
        "kubeadm",
        "kubelet",
        "kubectl",
        "kube-apiserver",
        "kube-controller-manager",
        "kube-scheduler",
        "kube-proxy",
    ];
    const [major, minor] = version.split(".");
    const facts = {
        gitVersion: `v${version}`,
        gitMajor: major,
        gitMinor: minor,
        gitCommit: "unknown", // a module does not tell; client-go says the same when it does not know
        gitTreeState: "archive",
        buildDate: released,
    };
    const packages = ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"];
    return {
        module: kubernetesModule(version),
        cpuSeconds: 400,
        wraps: [`k8s.io/kubernetes@v${version}`],
        packages: programs.map((program) => `k8s.io/kubernetes/cmd/${program}`),
        tags: kubernetesTags,
        variables: Object.fromEntries(
            packages.flatMap((path) => Object.entries(facts).map(([name, value]) => [`${path}.${name}`, value])),
        ),
    };
}

const corednsModule = "github.com/coredns/coredns";

/** Plugins for other services than Kubernetes. Their SDKs are most of what CoreDNS compiles. */
const corednsWithout = ["azure", "clouddns", "etcd", "nomad", "route53", "trace"];

function coredns({ coredns: version }: BundleVersion): GoPart {
    return {
        module: `modules/coredns-${version}`,
        cpuSeconds: 40,
        wraps: [`${corednsModule}@v${version}`],
        packages: ["."],
        imports: [corednsModule],
        renamed: { [`coredns-${version}`]: "coredns" },
        tags: kubernetesTags,
        async writeMain(folder, workshop) {
            const source = await sourceOf(corednsModule, folder, workshop);
            const plugins = readFileSync(join(source, "core/plugin/zplugin.go"), "utf8").match(/_ "[^"]+"/g) ?? [];
            const kept = plugins.filter((line) => !corednsWithout.some((name) => line.endsWith(`/${name}"`)));
            const imports = [...kept, `"${corednsModule}/coremain"`].map((line) => `import ${line}\n`).join("");
            writeFileSync(join(folder, "main.go"), `package main\n\n${imports}\nfunc main() { coremain.Run() }\n`);
        },
    };
}

/** A bundle can have two versions of etcd, so the programs' names contain it. */
function etcd({ version }: EtcdVersion): GoPart {
    const programs = ["server", "etcdctl", "etcdutl"].map((name) => `go.etcd.io/etcd/${name}/v3`);
    return {
        module: `modules/etcd-${version}`,
        cpuSeconds: 50,
        wraps: programs.map((program) => `${program}@v${version}`),
        packages: programs,
        renamed: {
            server: `etcd-${version}`,
            etcdctl: `etcdctl-${version}`,
            etcdutl: `etcdutl-${version}`,
        },
    };
}

const containerdModule = "github.com/containerd/containerd/v2";

/** Without the snapshotters that need C libraries or kernel modules of their own; overlayfs is what nodes use. */
const containerd: GoPart = {
    module: `modules/containerd-${nodeSoftware.containerd}`,
    cpuSeconds: 110,
    wraps: [`${containerdModule}@v${nodeSoftware.containerd}`],
    packages: ["containerd", "containerd-shim-runc-v2", "ctr"].map((program) => `${containerdModule}/cmd/${program}`),
    tags: ["no_btrfs", "no_zfs", "no_devmapper", "netgo", "osusergo", "static_build"],
    variables: {
        [`${containerdModule}/version.Package`]: containerdModule,
        [`${containerdModule}/version.Version`]: `v${nodeSoftware.containerd}`,
    },
};

const flannelModule = "github.com/flannel-io/flannel";
const flannelFolder = `flannel-${nodeSoftware.flannel}`;

/** Back ends left out: tencentvpc's modules cannot be had from every proxy, udp is in C, ipsec wants a daemon of its own. */
const flannelWithout = ["ipsec", "tencentvpc", "udp"];

const flannel: GoPart = {
    module: `modules/${flannelFolder}`,
    cpuSeconds: 15,
    wraps: [`${flannelModule}@v${nodeSoftware.flannel}`],
    packages: ["."],
    imports: [
        "github.com/coreos/go-systemd/v22/daemon",
        "github.com/coreos/pkg/flagutil",
        "github.com/joho/godotenv",
        "k8s.io/klog/v2",
        ...["ip", "ipmatch", "subnet/etcd", "subnet/kube", "trafficmngr/iptables", "trafficmngr/nftables", "version"]
            .concat(["alloc", "extension", "hostgw", "ipip", "vxlan", "wireguard"].map((name) => `backend/${name}`))
            .map((path) => `${flannelModule}/pkg/${path}`),
    ],
    renamed: { [flannelFolder]: "flanneld" },
    tags: kubernetesTags,
    variables: { [`${flannelModule}/pkg/version.Version`]: `v${nodeSoftware.flannel}` },
    async writeMain(folder, workshop) {
        const source = await sourceOf(flannelModule, folder, workshop);
        writeFileSync(join(folder, "main.go"), withoutBackends(readFileSync(join(source, "main.go"), "utf8")));
    },
};

/** flannel's main.go registers its back ends by blank imports. */
function withoutBackends(main: string): string {
    return flannelWithout.reduce((rest, backend) => {
        const line = `\t_ "${flannelModule}/pkg/backend/${backend}"\n`;
        if (!rest.includes(line)) {
            throw new Error(
                `main.go of ${flannelModule} does not import the back end ${backend} as expected. Look at it, then at flannelWithout in goParts.ts.`,
            );
        }
        return rest.replace(line, "");
    }, main);
}

const criTools: GoPart = {
    module: `modules/cri-tools-${nodeSoftware.criTools}`,
    cpuSeconds: 25,
    wraps: [`sigs.k8s.io/cri-tools@v${nodeSoftware.criTools}`],
    packages: ["sigs.k8s.io/cri-tools/cmd/crictl"],
    tags: kubernetesTags,
    variables: { "sigs.k8s.io/cri-tools/pkg/version.Version": `v${nodeSoftware.criTools}` },
};

/** With seccomp: kubeadm's static pods and CoreDNS ask for the RuntimeDefault profile. */
const runc: GoPart = {
    module: `modules/runc-${nodeSoftware.runc}`,
    cpuSeconds: 20,
    wraps: [`github.com/opencontainers/runc@v${nodeSoftware.runc}`],
    packages: ["github.com/opencontainers/runc"],
    tags: ["seccomp", "netgo", "osusergo", "urfave_cli_no_docs"],
    cgo: true,
};

const cniModule = "github.com/containernetworking/plugins";
const cniVersionVariable = `${cniModule}/pkg/utils/buildversion.BuildVersion`;

const cniPlugins: GoPart = {
    module: `modules/cni-plugins-${nodeSoftware.cniPlugins}`,
    cpuSeconds: 20,
    wraps: [`${cniModule}@v${nodeSoftware.cniPlugins}`],
    packages: [
        ...["bridge", "dummy", "host-device", "ipvlan", "loopback", "macvlan", "ptp", "tap", "vlan"].map(
            (name) => `main/${name}`,
        ),
        ...["dhcp", "host-local", "static"].map((name) => `ipam/${name}`),
        ...["bandwidth", "firewall", "portmap", "sbr", "tuning", "vrf"].map((name) => `meta/${name}`),
    ].map((path) => `${cniModule}/plugins/${path}`),
    variables: { [cniVersionVariable]: `v${nodeSoftware.cniPlugins}` },
};

const cniFlannel: GoPart = {
    module: `modules/cni-flannel-${nodeSoftware.cniFlannelModule}`,
    cpuSeconds: 2,
    wraps: [`${cniModule}@v${nodeSoftware.cniFlannelModule}`],
    packages: [`${cniModule}/plugins/meta/flannel`],
    variables: { [cniVersionVariable]: `v${nodeSoftware.cniFlannelModule}` },
};

function pause({ pause: version }: BundleVersion): GoPart {
    return { module: "pause", cpuSeconds: 1, packages: ["."], variables: { "main.version": version } };
}
