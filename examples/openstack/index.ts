import * as openstack from "@pulumi/openstack";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { KubeadmCluster } from "kubeadm-ha";

const user = "debian";

// The metadata service has the private host key, so only the host may reach it. A pod that needs it must have hostNetwork.
const bootcmd = [
    "ip rule add priority 100 to 169.254.169.254 iif lo lookup main",
    "ip rule add priority 101 to 169.254.169.254 prohibit",
];

/** Creates an instance. cloud-init installs its host key, so the first connection can already check it. */
function machine(name: string) {
    const key = new tls.PrivateKey(`${name}-host-key`, { algorithm: "ED25519" });
    const hostKey = key.publicKeyOpenssh.apply((line) => line.trim());
    const instance = new openstack.compute.Instance(
        name,
        {
            name,
            imageName: "debian-13-generic-amd64",
            flavorName: "m1.medium",
            keyPair: "ops",
            networks: [{ name: "nodes" }],
            userData: pulumi
                .jsonStringify({
                    bootcmd,
                    ssh_keys: { ed25519_private: key.privateKeyOpenssh, ed25519_public: hostKey },
                })
                .apply((config) => `#cloud-config\n${config}`),
        },
        // A change of these would rebuild or replace all instances at once, and their nodes would be lost with their disks.
        { ignoreChanges: ["imageName", "imageId", "userData", "keyPair"] },
    );
    return {
        name,
        host: instance.accessIpV4,
        hostKey,
        instance: pulumi.interpolate`${instance.id}/${instance.imageName}`,
    };
}

export = async () => {
    const { kubeconfig } = await KubeadmCluster.create("prod", {
        kubernetesVersion: "1.37.2",
        ssh: { user },
        loadBalancers: [machine("lb")],
        // To replace a machine, give it another name: the new one joins, and the old one leaves.
        masters: ["m1", "m2", "m3"].map(machine),
        workers: ["w1", "w2"].map(machine),
    });
    return { kubeconfig };
};
