import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { KubeadmCluster } from "kubeadm-ha";

interface Machine {
    name: string;
    host: pulumi.Output<string>;
    nodeIp: pulumi.Output<string>;
    hostKey: pulumi.Output<string>;
    instance: pulumi.Output<string>;
}

// Change both together: new nodes join, then the old ones leave.
const generation = 1;
const nodeImage = "debian-13";

// The range from which you reach SSH and the API: pulumi config set adminRange 203.0.113.7/32
const adminRange = new pulumi.Config().require("adminRange");

// It admits nothing else at the public addresses. The hosts talk over the private network, which Hetzner does not filter.
const firewall = new hcloud.Firewall("prod", {
    rules: ["22", "6443"].map((port) => ({ direction: "in", protocol: "tcp", port, sourceIps: [adminRange] })),
});
const network = new hcloud.Network("prod", { ipRange: "10.0.0.0/24" });
const subnet = new hcloud.NetworkSubnet("prod", {
    networkId: network.id.apply(Number),
    type: "cloud",
    networkZone: "eu-central",
    ipRange: network.ipRange,
});

// The metadata service has the private host key, so only the host may reach it. A pod that needs it must have hostNetwork.
const bootcmd = [
    "ip rule add priority 100 to 169.254.169.254 iif lo lookup main",
    "ip rule add priority 101 to 169.254.169.254 prohibit",
];

/** Creates a server. cloud-init installs its host key, so the first connection can already check it. */
function machine(name: string, image: string): Machine {
    const key = new tls.PrivateKey(`${name}-host-key`, { algorithm: "ED25519" });
    const hostKey = key.publicKeyOpenssh.apply((line) => line.trim());
    const server = new hcloud.Server(
        name,
        {
            name,
            image,
            serverType: "cx23",
            location: "fsn1",
            sshKeys: ["ops"],
            firewallIds: [firewall.id.apply(Number)],
            networks: [{ subnetId: subnet.id, aliasIps: [] }],
            userData: pulumi
                .jsonStringify({
                    bootcmd,
                    ssh_keys: { ed25519_private: key.privateKeyOpenssh, ed25519_public: hostKey },
                })
                .apply((config) => `#cloud-config\n${config}`),
        },
        // A change of these would switch off or replace all servers at once. It takes effect with the next generation.
        { deleteBeforeReplace: true, ignoreChanges: ["serverType", "sshKeys", "userData"] },
    );
    const nodeIp = server.networks.apply((networks) => networks?.[0].ip as string);
    return { name, host: server.ipv4Address, nodeIp, hostKey, instance: pulumi.interpolate`${server.id}/${image}` };
}

const node = (name: string): Machine => machine(`${name}-g${generation}`, nodeImage);

export = async (): Promise<pulumi.Inputs> => {
    const { nodeIp: privateIp, ...loadBalancer } = machine("lb", "debian-13");
    const { kubeconfig } = await KubeadmCluster.create("prod", {
        kubernetesVersion: "1.37.2",
        runner: "command",
        loadBalancers: [loadBalancer],
        endpoint: pulumi.interpolate`${privateIp}:6443`,
        clientAccess: { endpoint: pulumi.interpolate`${loadBalancer.host}:6443` },
        masters: ["m1", "m2", "m3"].map(node),
        workers: ["w1", "w2"].map(node),
    });
    return { kubeconfig };
};
