import { ciliumVersion } from "../../components/addons/cilium";
import { type AddonInLab, networkPolicies } from "./networkPolicies";

/** The chart's lists without SYS_RESOURCE, which the machine may lack, and without SYS_MODULE. */
const capabilities = {
    ciliumAgent: "CHOWN KILL NET_ADMIN NET_RAW IPC_LOCK SYS_ADMIN DAC_OVERRIDE FOWNER SETGID SETUID SYSLOG".split(" "),
    cleanCiliumState: ["NET_ADMIN", "SYS_ADMIN"],
};

// The agent sets two sysctls that belong to the whole machine. Without `privileged`, it mounts its host's /proc/sys/kernel,
// which is writable in a pod although it is read-only on the host. So the precaution puts plain files in their place.
// The chart mounts cgroup2 in the host's cgroup namespace.
// Source: cilium/cilium, pkg/datapath/loader/base.go, and templates/cilium-agent/daemonset.yaml in the chart
const cilium: AddonInLab = {
    cni: "cilium",
    images: ["cilium", "operator-generic"].map((name) => `quay.io/cilium/${name}:v${ciliumVersion}`),
    source: `cilium-${ciliumVersion}.tgz`,
    precaution: `set -e; for name in unprivileged_bpf_disabled timer_migration; do
        cat /proc/sys/kernel/$name >/run/$name; mount --bind /run/$name /proc/sys/kernel/$name; done`,
    settings: {
        cniValues: {
            securityContext: { privileged: false, capabilities },
            sysctlfix: { enabled: false },
            // Archives name their images by tag.
            image: { useDigest: false },
            operator: { image: { useDigest: false } },
            envoy: { enabled: false },
            l7Proxy: false,
            hubble: { enabled: false },
        },
    },
};

describe("Cilium @long", function () {
    networkPolicies(this, cilium);
});

describe("Cilium without kube-proxy @long", function () {
    networkPolicies(this, { ...cilium, withoutKubeProxy: true });
});
