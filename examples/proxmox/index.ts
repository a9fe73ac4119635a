import * as proxmox from "@muhlba91/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, type LateClusterArgs } from "kubeadm-ha";

type Host = LateClusterArgs["masters"][number];

// Change both together: new nodes join, then the old ones leave. A template needs cloud-init, and an empty /etc/machine-id.
const generation = 1;
const nodeTemplate = 9000;

const publicKey = new pulumi.Config().require("publicKey");

function machine(name: string, number: number, template: number): Host {
    const host = `192.0.2.${number}`;
    const vm = new proxmox.VmLegacy(
        name,
        {
            name,
            nodeName: "pve",
            clone: { vmId: template },
            cpu: { cores: 2, type: "host" },
            memory: { dedicated: 4096 },
            networkDevices: [{ bridge: "vmbr0" }],
            initialization: {
                ipConfigs: [{ ipv4: { address: `${host}/24`, gateway: "192.0.2.1" } }],
                userAccount: { username: "ops", keys: [publicKey] },
            },
            rebootAfterUpdate: false,
        },
        // A change of these needs a reboot, and cloud-init's also gives new host keys. It takes effect with the next generation.
        { deleteBeforeReplace: true, ignoreChanges: ["cpu", "memory", "initialization"] },
    );
    // Proxmox gives a new VM the ID of a deleted one, but not its MAC address.
    const mac = vm.networkDevices[0].macAddress;
    // The address is fixed, so only `instance` makes the host wait for its machine.
    return { name, host, instance: pulumi.interpolate`${vm.id}/${mac}/${template}` };
}

/**
 * A generation runs until a later one has succeeded, so each of twelve in a row has its own addresses.
 * @param number 11 to 30
 */
function node(name: string, number: number): Host {
    return machine(`${name}-g${generation}`, number + (generation % 12) * 20, nodeTemplate);
}

export = async (): Promise<pulumi.Inputs> => {
    const { kubeconfig } = await KubeadmCluster.create("prod", {
        kubernetesVersion: "1.37.2",
        runner: "command",
        ssh: { user: "ops", hostKeys: "firstUse" },
        loadBalancers: [machine("lb", 10, 9000)],
        masters: [node("m1", 11), node("m2", 12), node("m3", 13)],
        workers: [node("w1", 21), node("w2", 22)],
    });
    return { kubeconfig };
};
