// A highly available cluster. docs/own-program.md says how to install the npm package kubeadm-ha.
import { KubeadmCluster } from "kubeadm-ha";

export = async () => {
    const { kubeconfig } = await KubeadmCluster.create("prod", {
        kubernetesVersion: "1.37.2",
        ssh: { user: "ops", knownHosts: "./known_hosts" },
        loadBalancers: [{ name: "lb", host: "192.0.2.10" }],
        masters: [
            { name: "m1", host: "192.0.2.11" },
            { name: "m2", host: "192.0.2.12" },
            { name: "m3", host: "192.0.2.13" },
        ],
        workers: [{ name: "w1", host: "192.0.2.21" }],
    });
    return { kubeconfig };
};
