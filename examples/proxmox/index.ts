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
        },
        { deleteBeforeReplace: true },
    );
    // The address is fixed, so only `instance` makes the host wait for its machine.
    return { name, host, instance: pulumi.interpolate`${vm.id}/${template}` };
}

/** Two generations run at the same time, so they need different addresses. */
function node(name: string, number: number): Host {
    return machine(`${name}-g${generation}`, number + (generation % 2) * 100, nodeTemplate);
}

export = async (): Promise<pulumi.Inputs> => {
    const { kubeconfig } = await KubeadmCluster.create("prod", {
        kubernetesVersion: "1.37.2",
        runner: "command",
        ssh: { user: "ops", hostKeys: "firstUse" },
        loadBalancer: machine("lb", 10, 9000),
        masters: [node("m1", 11), node("m2", 12), node("m3", 13)],
        workers: [node("w1", 21), node("w2", 22)],
        encryption: {},
        audit: "metadata",
    });
    return { kubeconfig };
};
