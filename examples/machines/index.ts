import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, type KubeadmClusterArgs } from "../../components";

/** Creates a host of the lab. Its address and host key are known when it has booted. */
function machine(name: string) {
    const created = new local.Command(name, {
        create: `npm run -s lab -- up ${name} >&2 && npm run -s lab -- ssh ${name} 'hostname -I; cat /etc/ssh/ssh_host_ed25519_key.pub'`,
        delete: `npm run -s lab -- stop ${name}`,
        dir: "../..",
    });
    const line = (number: number) => created.stdout.apply((text) => text.split("\n")[number].trim());
    return { name, host: line(0), hostKey: line(1), instance: created.id };
}

/** The other settings are in the stack file, under `kubeadm-ha:cluster`. */
const settings = new pulumi.Config("kubeadm-ha").requireObject<KubeadmClusterArgs>("cluster");

export = async () => {
    const { endpoint, kubeconfig } = await KubeadmCluster.create("prod", {
        ...settings,
        loadBalancers: [machine("lb")],
        // To replace a machine, give it another name: the new one joins, and the old one leaves.
        masters: ["m1", "m2", "m3"].map(machine),
        workers: ["w1"].map(machine),
    });
    return { endpoint, kubeconfig };
};
