import { strict as assert } from "node:assert";
import { state } from "../../../components/hostReport/askHosts";
import { HostFolder } from "../../support/hostFolder";

describe("status of a load balancer on a node", () => {
    let host: HostFolder;
    before(() => {
        host = new HostFolder(undefined, state.scripts);
        host.write("var/lib/kubeadm-ha/cluster-id/load-balancer", "");
        host.write("etc/kubernetes/kubelet.conf", "");
        host.write("etc/kubeadm-ha/nginx.conf", "        listen 8443 so_keepalive=on;\n");
        host.write("etc/kubeadm-ha/forward.conf", "        listen 443 so_keepalive=on;\n");
    });
    after(() => host.remove());

    // Sources: cri-tools 1.37.0, OutputContainers in cmd/crictl/container.go; Kubernetes 1.37.2, pkg/kubelet/kuberuntime/labels.go
    const container = (pod: string, ports?: object[]) => `ID: 1f0c
PodID: sandbox-of-${pod}
Namespace: default
Name: main
Attempt: 3
State: Exited
Labels:
\tio.kubernetes.container.name -> main
\tio.kubernetes.pod.name -> ${pod}
\tio.kubernetes.pod.namespace -> default
Annotations:
${ports ? `\tio.kubernetes.container.ports -> ${JSON.stringify(ports)}\n` : ""}\tio.kubernetes.container.restartCount -> 3

`;

    function troubles(containers: string[], running: string[]): string[] {
        host.write("containers", containers.join(""));
        const input = `ROLE=load-balancer
            timeout() { [[ $2 == crictl ]] && "\${@:2}"; }
            curl() { echo 200; }
            crictl() { case $1 in ps) cat containers ;; pods) printf 'sandbox-of-%s\\n' ${running.join(" ")} ;; esac; }`;
        const { stdout } = host.run([], "bash scripts/status/status.sh < <(cat)", { input });
        const found = state.parse(stdout).troubles.filter(({ words }) => words.includes("pod"));
        return found.map(({ level, words }) => `${level}: ${words}`);
    }

    it("names each pod that takes one of its ports, once", () => {
        // In the host's network, the API server sets hostPort to containerPort.
        const api = container("a", [{ hostPort: 8443, containerPort: 8443, protocol: "TCP" }]);
        const https = container("b", [
            { name: "http", containerPort: 8000, protocol: "TCP" },
            { name: "https", hostPort: 443, containerPort: 4443, protocol: "TCP" },
        ]);
        assert.deepEqual(troubles([api, api, https], ["a", "b"]), [
            "red: the pod default/a takes port 8443 of this host, which the load balancer needs",
            "red: the pod default/b takes port 443 of this host, which the load balancer needs",
        ]);
    });

    it("passes pods that have ended, stay in their own network, or use UDP or another port", () => {
        const containers = [
            container("ended", [{ hostPort: 443, containerPort: 443, protocol: "TCP" }]),
            container("own", [{ containerPort: 443, protocol: "TCP" }]),
            container("quic", [
                { hostPort: 443, containerPort: 443, protocol: "UDP" },
                { hostPort: 4430, containerPort: 443, protocol: "TCP" },
            ]),
            container("plain"),
        ];
        assert.deepEqual(troubles(containers, ["own", "quic", "plain"]), []);
    });
});
