import { calicoManifest } from "../../components/addons/calico";
import { networkPolicies } from "./networkPolicies";

const [version] = /v\d+\.\d+\.\d+/.exec(calicoManifest.url) ?? [];

// Calico's pods are privileged. With the iptables data plane, they set only sysctls of their host's network namespace,
// and they mount cgroup2 in its cgroup namespace.
// Source: projectcalico/calico, felix/dataplane/linux/int_dataplane.go and node/pkg/nodeinit/calico-init_linux.go
describe("Calico @long", function () {
    networkPolicies(this, {
        cni: "calico",
        images: ["node", "cni", "kube-controllers"].map((name) => `quay.io/calico/${name}:${version}`),
        source: "calico-vxlan.yaml",
        settings: {
            cniEnv: {
                FELIX_USAGEREPORTINGENABLED: "false",
                // BPF programs belong to the whole kernel: Felix is to load none, and to detach none from a cgroup.
                // Source of the second: felix/bpf/nat/connecttime.go
                FELIX_XDPENABLED: "false",
                FELIX_DebugSkipCTLBCleanup: "true",
            },
        },
    });
});
