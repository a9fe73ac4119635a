import { clusterConfiguration } from "./masterByHand";

/** A node in the output of hosts/discover/cluster.sh. */
export function nodeLine(
    name: string,
    role: string,
    address: string,
    {
        ready = "True",
        runtime = "containerd://2.3.3",
        version = "v1.37.2",
        taints = (
            role === "master" ? [{ effect: "NoSchedule", key: "node-role.kubernetes.io/control-plane" }] : []
        ) as object[],
    } = {},
): string {
    const json = taints.length > 0 ? JSON.stringify(taints) : "";
    return ["node", name, role, ready, runtime, version, address, json].join("\t");
}

/** An output of hosts/discover/cluster.sh. test/cluster/install.test.ts runs the script itself. */
export function discovered({
    nodes = [nodeLine("m1", "master", "192.0.2.11")],
    address = "192.0.2.11",
    version = "1.37.2",
    configuration = clusterConfiguration,
    cgroupDriver = "systemd",
} = {}): string {
    const ofCluster = configuration.split("\n").map((line) => `cluster\t${line}`);
    return [
        `address\t${address}`,
        `version\t${version}`,
        ...nodes,
        ...ofCluster,
        `kubelet\tcgroupDriver: ${cgroupDriver}`,
    ].join("\n");
}
