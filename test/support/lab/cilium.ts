import { strict as assert } from "node:assert";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chartFile, imageNames } from "../../../toolchain/cilium/release";
import { pieceFolder } from "../../../toolchain/locate";
import { assertUnchanged, type MachineKernel, machineKernel } from "./machineKernel";
import { cluster } from "./parts";

export const ciliumImages = Object.values(imageNames);

/** The chart's lists without SYS_RESOURCE, which the machine may lack, and without SYS_MODULE. */
const capabilities = {
    ciliumAgent: "CHOWN KILL NET_ADMIN NET_RAW IPC_LOCK SYS_ADMIN DAC_OVERRIDE FOWNER SETGID SETUID SYSLOG".split(" "),
    cleanCiliumState: ["NET_ADMIN", "SYS_ADMIN"],
};

// Without `privileged`, the agent sets sysctls through its host's /proc/sys, where lab/host/init.sh has put plain files in
// place of those that belong to the whole machine. The chart mounts cgroup2 in the host's cgroup namespace.
// Source: cilium/cilium, pkg/datapath/loader/base.go, and templates/cilium-agent/daemonset.yaml in the chart
export const ciliumValues = {
    securityContext: { privileged: false, capabilities },
    // Archives name their images by tag.
    image: { useDigest: false },
    operator: { image: { useDigest: false } },
    // The toolchain cannot build Envoy.
    envoy: { enabled: false },
    l7Proxy: false,
};

export function ciliumNetwork() {
    return { cni: "cilium" as const, cniSource: join(pieceFolder("cilium"), chartFile), cniValues: ciliumValues };
}

/** Checks after each test of a part that Cilium has changed nothing outside the lab's hosts. */
export function keepsMachineKernel(): void {
    let kernel: MachineKernel;
    before(() => {
        kernel = machineKernel();
    });
    afterEach("changes nothing outside the lab's hosts", () => assertUnchanged(kernel));
}

/** Also waits for an API server that is just starting. */
export async function waitForAgents(): Promise<void> {
    for (let tries = 0; ; tries++) {
        try {
            cluster.kubectl("rollout", "status", "-n=kube-system", "daemonset/cilium", "--timeout=10s");
            return;
        } catch (error) {
            assert.ok(tries < 40, error);
            await sleep(2000);
        }
    }
}

export function deleteAgentOf(node: string): void {
    cluster.kubectl("delete", "pods", "-n=kube-system", "-l=k8s-app=cilium", `--field-selector=spec.nodeName=${node}`);
}
